# Deploys a VaultPki. Replace pki_private_issuer with its `mount`, and approle with its `authMount`.

# The provider works with a short-lived child of its token.
path "auth/token/create" { capabilities = ["update"] }

# To find what others own.
path "sys/auth"         { capabilities = ["read"] }
path "sys/mounts"       { capabilities = ["read"] }
path "sys/policies/acl" { capabilities = ["list"] }

# The CA, and its policies.
path "sys/mounts/pki_private_issuer"         { capabilities = ["create", "read", "update", "delete"] }
path "sys/mounts/pki_private_issuer/tune"    { capabilities = ["read", "update"] }
path "pki_private_issuer/*"                  { capabilities = ["create", "read", "update", "patch", "delete", "list"] }
path "sys/policies/acl/pki_private_issuer-*" { capabilities = ["create", "read", "update", "delete"] }

# Only with `snapshot` or `workloads.backup`.
path "sys/mounts/portcullis-canary"      { capabilities = ["create", "read", "update", "delete"] }
path "sys/mounts/portcullis-canary/tune" { capabilities = ["read", "update"] }
path "portcullis-canary/*"               { capabilities = ["read", "list"] }

# Only with AppRoles.
path "sys/auth/approle"             { capabilities = ["create", "read", "update", "delete", "sudo"] }
path "sys/mounts/auth/approle"      { capabilities = ["read"] }
path "sys/mounts/auth/approle/tune" { capabilities = ["read", "update", "sudo"] }
path "auth/approle/*"               { capabilities = ["create", "read", "update", "delete", "list"] }

# To see which secret id signed in last, before an older one is destroyed. It changes nothing.
path "identity/lookup/entity" { capabilities = ["update"] }
