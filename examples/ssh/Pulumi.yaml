name: ssh-keys
description: A client logs in to tagged machines with an SSH key that is rotated every month
runtime: nodejs
main: index.ts
config:
  user:
    type: string
    default: ec2-user
    description: The user to log in as on the workers, the machines with the tag RotateSSHKeys=<project>/<stack>
  masterRole:
    type: string
    description: The name of the client's IAM role
  subnetIds:
    type: array
    items:
      type: string
    description: Private subnets from which the workers are reached on port 22
  securityGroupIds:
    type: array
    items:
      type: string
    description: Security groups that the workers admit on port 22
  aws:region:
    value: eu-west-3
