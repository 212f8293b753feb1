name: ssh-keys
description: A cluster's master logs in on its workers by a key that changes every month
runtime: nodejs
main: index.ts
config:
  user:
    type: string
    default: ec2-user
    description: The user of the workers that the master logs in as; workers bear the tag RotateSSHKeys=True
  masterRole:
    type: string
    description: The name of the role that the master's instance has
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
