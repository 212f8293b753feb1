# Deploys an SshCertificates whose CAs are in Vault. Replace ssh-cluster with its `vault.mounts`.

# The provider works with a short-lived child of its token.
path "auth/token/create" { capabilities = ["update"] }

# To find what others own.
path "sys/mounts" { capabilities = ["read"] }

# A mount, a key and a role for each CA.
path "sys/mounts/ssh-cluster/*" { capabilities = ["create", "read", "update", "delete"] }
path "ssh-cluster/+/config/ca"  { capabilities = ["create", "read", "update", "delete"] }
path "ssh-cluster/+/roles/*"    { capabilities = ["create", "read", "update", "delete", "list"] }
