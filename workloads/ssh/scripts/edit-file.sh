# Edits one file of authorized keys, with the rights of who may write it, and prints the managed keys that it then holds.
# Arguments: the file; the marker, which ends each managed line; options for those lines; keys to add and keys to remove,
# as <type>:<base64> joined by commas; "true" to remove all, where the user has another key to get in by; the user's id.
#
# The managed lines come first and the file's own bytes follow, untouched: whatever its last line ends with.
#
# Many machines may share the file, and on NFS no lock is sure to reach them all. So each run writes a draft of its own, and
# starts again if another was faster. NFS has no atomic exchange, so an owner's edit just before the rename can be undone.

file=$1 marker=$2 options=$3 release=$6 uid=$7

fail() {
    printf '%s\n' "portcullis: $1; nothing was changed" >&2
    exit 1
}

umask 077
# Their words: every process counts, for a change has many machines wait.
add=$(IFS=, && echo $4)
remove=$(IFS=, && echo $5)

case $file in
    # In the current folder: this runs as root, and must not go by a path that others could change.
    ./*) path=$file ;;
    *)
        folder=${file%/*}
        if [ ! -e "$folder" ]; then
            [ -n "$add" ] || exit 0
            error=$(mkdir -p "$folder" 2>&1) || fail "$folder cannot be made by $(id -un) (${error##*: }): create it"
            restorecon "$folder" 2>/dev/null
        fi
        # Of a link, what it leads to is edited, and the link stays.
        cd "$folder/" && path=$(readlink -f "./${file##*/}") && cd "${path%/*}/" || fail "the folder of $file cannot be entered"
        ;;
esac
name=./${path##*/}
prefix=.${path##*/}.portcullis

key='[a-z0-9@.-][a-z0-9@.-]* [A-Za-z0-9+/][A-Za-z0-9+/]*=*'
managed="$key $(printf %s "$marker" | sed 's/[.]/\\./g')[[:space:]]*\$"
# A line that begins with # is a comment of the owner's, whatever it says.
not_comment='/^[[:space:]]*#/!'

# The keys in managed lines, as <type>:<base64>.
keys_in() { printf '%s\n' "$1" | sed -n "s|^| |;s|^.*[^a-z0-9@.-]\\($key\\) [^ ]*[[:space:]]*\$|\\1|;s| |:|p"; }
other_lines() { sed "$not_comment{\\|$managed|d;}" "$1"; }

# A line that runs one command, or trusts an authority, or ends some day, is no way in to count on.
has_another_key() {
    other_lines "$1" | tr -d '\000' | grep -v '^[[:space:]]*#' | grep -Eiv 'command=|cert-authority|expiry-time=' |
        grep -Eq '(^|[[:space:]])(ssh|ecdsa|sk)-[a-z0-9@.-]+ +AAAA[A-Za-z0-9+/]+'
}

want() { case " $wanted " in *" $1 "*) ;; *) wanted="$wanted $1" ;; esac; }

# Sets $old to the managed lines of a file, $wanted to the keys that it should have, and $lines to their lines.
plan_lines() {
    old=$(sed -n "$not_comment{\\|$managed|p;}" "$1") || return 1
    wanted=
    if [ "$release" != true ] || ! has_another_key "$1"; then
        for each in ${old:+$(keys_in "$old")}; do
            case " $remove " in *" $each "*) ;; *) want "$each" ;; esac
        done
    fi
    for each in $add; do want "$each"; done
    lines=$(for each in $wanted; do
        printf '%s\n' "${options:+$options }${each%%:*} ${each#*:} $marker"
    done)
}

# Appends the owner's lines that are in $last but not in the file.
restore_lines() {
    for _ in 1 2 3; do
        ln "$last" "$name" 2>/dev/null && return
        cat "$name" >"$copy" || continue
        lost=$(grep -aFxv -f "$copy" "$last") || [ $? = 1 ] || continue
        lost=$(printf '%s\n' "$lost" | sed '/ managed-by=[^ ]*$/d') || continue
        [ -n "$lost" ] || return 0
        { [ -z "$(tail -c 1 "$copy")" ] || echo; printf '%s\n' "$lost"; } >>"$name" && return
    done
    trap - EXIT
    echo "portcullis: $file was changed by someone else meanwhile: compare it with $last beside it" >&2
    exit 1
}

replace_file() {
    # Another run's draft usually has the same change. If that run was killed, the third attempt goes ahead.
    for other in "$prefix".*.new; do [ ! -e "$other" ] || [ "$tries" -ge 2 ] || return 1; done
    find . -maxdepth 1 -name "$prefix.??????" -mmin +60 -exec rm -f {} {}.last \; 2>/dev/null
    copy=$(mktemp "$prefix.XXXXXX") || return 1
    new=$copy.new last=$copy.last
    trap 'rm -f "$new" "$last" "$copy"' EXIT
    cat "$name" >"$copy" && digest=$(sha256sum <"$copy") && plan_lines "$copy" || return 1
    [ "$lines" != "$old" ] || return 0

    # The draft is opened only once, so that it stays deleted if another run deletes it. dd flushes it to the disk.
    { { [ -z "$lines" ] || printf '%s\n' "$lines"; } && other_lines "$copy" && dd if=/dev/null conv=fsync status=none; } >"$new" || return 1
    # Only root can give a file away: the user's own folder then holds the user's own file.
    if [ "$(id -u)" = 0 ]; then chown "$owner:$group" "$new" || return 1; else chown ":$group" "$new" 2>/dev/null; fi
    chcon --reference="$name" "$new" 2>/dev/null
    chmod "$mode" "$new" || return 1

    # Without its draft, no other run can replace the file between this comparison and this rename.
    for other in "$prefix".*.new; do [ "$other" = "$new" ] || rm -f "$other" || return 1; done
    [ "$(sha256sum <"$name")" = "$digest" ] || return 1
    # The owner still can write to it, so it keeps a second name. NFS may also remove it in a rename that then fails.
    ln "$name" "$last" 2>/dev/null || cp "$copy" "$last" || return 1
    mv -f "$new" "$name" && [ "$(sha256sum <"$last")" = "$digest" ] && return
    restore_lines
    return 1
}

change_file() {
    if [ ! -e "$name" ]; then
        [ -n "$add" ] || return 0
        # sshd reads a file of root's with the user's rights.
        ([ "$file" != "$name" ] || umask 022 && true >>"$name") || return 1
    fi
    facts=$(stat -c '%u %g %a %F' "$name") || return 1
    set -- $facts
    owner=$1 group=$2 mode=$3
    [ "$4" = regular ] || fail "$file is no ordinary file"
    # What others have written there must not begin to count because the file is made anew.
    [ "$owner" = 0 ] || [ "$owner" = "$uid" ] || fail "$file belongs to the user of id $owner, so sshd lets nobody in by it"
    plan_lines "$name" || return 2
    [ "$lines" = "$old" ] || replace_file || return 1
    for each in $wanted; do echo "key ${each%%:*} ${each#*:}"; done >&3
}

exec 3>&1
tries=0
until error=$(change_file 2>&1); do
    case $?:$error in
        *'portcullis: '*) printf '%s\n' "$error" >&2 && exit 1 ;;
        ?: | *'No such file'* | *Stale*) [ "$tries" -lt 15 ] || fail "$file is changed by somebody else all the time" ;;
        2:*) fail "$file cannot be read by $(id -un) (${error##*: })" ;;
        *) fail "$file cannot be written (${error##*: })" ;;
    esac
    tries=$((tries + 1))
    # A random pause, which grows to nine seconds.
    ms=$(($(od -An -N2 -tu2 /dev/urandom) % (tries * tries * 40)))
    sleep "$((ms / 1000)).$(printf %03d $((ms % 1000)))"
done
