# Keeps the workers' inventory from replacing the user's own. ANSIBLE_INVENTORY outranks ansible.cfg, and which
# ansible.cfg counts depends on the folder in which Ansible starts, so the question is asked again then.

# Succeeds if Ansible has an inventory without that variable. It reads only the first of these files that exists.
has_own_inventory() {
    named=${ANSIBLE_CONFIG:-.}
    # Ansible expands variables in it. If that leaves the file unknown here, it may name an inventory.
    case $named in *'$'* | '~'[!/]*) return 0 ;; '~/'*) named=$HOME/${named#??} ;; esac
    for config in "$named" "$named/ansible.cfg" ansible.cfg "$HOME/.ansible.cfg" /etc/ansible/ansible.cfg; do
        [ -f "$config" ] && [ -r "$config" ] || continue
        ! grep -Eiq '^[[:space:]]*inventory[[:space:]]*[=:]' "$config" || return 0
        # Ansible skips the file in a folder that everyone can write to.
        [ "$config" -ef ansible.cfg ] && [ -n "$(find . -prune -perm -002)" ] || break
    done
    [ -e /etc/ansible/hosts ] || return 1
    # Packages install this file with nothing but comments. If grep cannot read it, it may list hosts.
    [ -d /etc/ansible/hosts ] || grep -Eqs '^[[:space:]]*[^#;[:space:]]' /etc/ansible/hosts || [ $? != 1 ]
}

case $1 in
    check) has_own_inventory ;;
    # Arguments: the default inventory, and the command line of one of Ansible's programs.
    run)
        if [ "${ANSIBLE_INVENTORY-$2}" = "$2" ]; then
            if has_own_inventory; then unset ANSIBLE_INVENTORY; else export ANSIBLE_INVENTORY="$2"; fi
        fi
        shift 2
        exec "$@"
        ;;
    # Ansible runs the default inventory as a script. It may have been started by its path, and so without `run`.
    *)
        hosts=
        if has_own_inventory; then
            echo "portcullis: no host is listed, since you have an inventory of your own here. To use it, unset ANSIBLE_INVENTORY, or start \`portcullis ssh with\` in this folder." >&2
            : >"${0%/*}/no-hosts"
        else
            hosts=$(sed '1,2d;s/.*/"&"/' "$1" | paste -s -d , -)
        fi
        echo "{\"workers\": {\"hosts\": [$hosts]}, \"_meta\": {\"hostvars\": {}}}"
        ;;
esac
