# Deploys a VaultAccess. Replace jwt-apps and oidc with the paths of its auth methods.

# The provider works with a short-lived child of its token.
path "auth/token/create" { capabilities = ["update"] }

# To find what others own.
path "sys/auth" { capabilities = ["read"] }

# For each cluster in `workloads`.
path "sys/auth/jwt-apps"             { capabilities = ["create", "read", "update", "delete", "sudo"] }
path "sys/mounts/auth/jwt-apps"      { capabilities = ["read"] }
path "sys/mounts/auth/jwt-apps/tune" { capabilities = ["read", "update", "sudo"] }
path "auth/jwt-apps/*"               { capabilities = ["create", "read", "update", "delete", "list"] }

# Only with `oidc` and `groups`.
path "sys/auth/oidc"             { capabilities = ["create", "read", "update", "delete", "sudo"] }
path "sys/mounts/auth/oidc"      { capabilities = ["read"] }
path "sys/mounts/auth/oidc/tune" { capabilities = ["read", "update", "sudo"] }
path "auth/oidc/*"               { capabilities = ["create", "read", "update", "delete", "list"] }
path "identity/group"            { capabilities = ["create", "update"] }
path "identity/group/id/*"       { capabilities = ["read", "update", "delete"] }
path "identity/group/name/*"     { capabilities = ["read", "list"] }
path "identity/group-alias"      { capabilities = ["create", "update"] }
path "identity/group-alias/id/*" { capabilities = ["read", "update", "delete", "list"] }
path "identity/lookup/group"     { capabilities = ["update"] }
path "sys/policies/acl"          { capabilities = ["list"] }
