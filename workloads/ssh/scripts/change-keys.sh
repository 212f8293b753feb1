# Changes the managed keys of one user of this machine, and reports how to log in here. Follows sshd.sh; the document also
# sets $marker, $options, $release, and $edit, the text of edit-file.sh.
#
# The user owns most of the way to the file and can lay links in it at any moment. So root's rights are used only in
# folders that nobody but root can change; everywhere else the file is edited with the user's own rights.

entry=$(getent passwd "$user") || fail "there is no user $user on this machine"
IFS=: read -r _ _ uid gid _ home _ <<END
$entry
END
[ -d "$home" ] || fail "the home of $user, $home, is not there"

# --- Which files sshd reads for this user.

# Sets $file and $folder from one word of AuthorizedKeysFile.
locate_file() {
    pattern=$1 file=
    while [ "${pattern#*%}" != "$pattern" ]; do
        file=$file${pattern%%\%*}
        pattern=${pattern#*%}
        case $pattern in
            h*) file=$file$home ;;
            u*) file=$file$user ;;
            U*) file=$file$uid ;;
            %*) file=$file% ;;
            *) fail "sshd's AuthorizedKeysFile has a part that is not known here: %$pattern" ;;
        esac
        pattern=${pattern#?}
    done
    file=$file$pattern
    case $file in /*) ;; *) file=$home/$file ;; esac
    folder=${file%/*}
}

set -f
patterns=$(setting authorizedkeysfile)
# For `none`, newer versions print nothing.
[ "${patterns:-none}" != none ] || fail "sshd reads no file of keys for $user: set its AuthorizedKeysFile"
# Prefer a file of this user's alone: a key in a common file logs in as any user.
chosen=$(printf '%s\n' $patterns | grep -v '[*?[]' | grep -E -m 1 '^[^/]|%[huU]') || chosen=${patterns%% *}

# --- With whose rights the file is edited.

# Goes down to a folder and follows no link. Where the user moves things meanwhile, it fails.
enter() {
    cd / || return 1
    rest=${1#/}
    while [ -n "$rest" ]; do
        part=${rest%%/*}
        rest=${rest#"$part"}
        rest=${rest#/}
        here=$(pwd -P)
        [ -z "$part" ] || { cd -P "./$part" 2>/dev/null && [ "$(pwd -P)" = "${here%/}/$part" ]; } || return 1
    done
}

# Whether nobody but root can change what the current folder holds.
is_roots() {
    case $(stat -c %u%A .) in 0d????-??-?) return 0 ;; *) return 1 ;; esac
}

as_user() { cd / && runuser -u "$user" -- "$@"; }

edit_by() {
    rights=$1
    shift
    $rights sh -c "$edit" edit-file "$1" "$marker" "$options" "$add" "$remove" "$release" "$uid"
}

edit_file() {
    if [ "$(id -u)" != 0 ] || [ "$uid" = 0 ]; then
        edit_by "" "$file"
    elif enter "$folder" && is_roots && [ ! -L "./${file##*/}" ]; then
        edit_by "" "./${file##*/}"
    else
        edit_by as_user "$file"
    fi
}

locate_file "$chosen"
# The user cannot create a folder in one of root's.
if [ ! -e "$folder" ] && enter "${folder%/*}" && is_roots; then
    if [ "${folder%/*}" = "$home" ]; then
        mkdir -p "./${folder##*/}" && chown -h "$uid:$gid" "./${folder##*/}"
    else
        mkdir -p -m 755 "./${folder##*/}"
    fi || fail "$folder cannot be made"
fi
keys=$(edit_file) || exit 1

# If AuthorizedKeysFile has changed, its other files may still have managed keys, which must be retired too. A failure
# here does not hold up the rotation: the report still lists the key.
add=
# With root_squash, only the user sees into their home.
has_file() { [ -f "$file" ] || { [ ! -x "$folder" ] && (as_user test -f "$file") 2>/dev/null; }; }
for other in $patterns; do
    locate_file "$other"
    [ "$other" = "$chosen" ] || ! has_file || keys=$({ echo "$keys" && { edit_file || (remove= && edit_file); }; } | awk '!seen[$0]++')
done

report "$keys"
