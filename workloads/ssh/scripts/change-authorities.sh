# Changes the managed authorities whose certificates this machine's sshd takes from users. Follows sshd.sh, and is given
# $marker, $release and $edit, the text of edit-file.sh, besides.
#
# sshd reads the file of authorities at each login. Where it has none yet, it is told of one, once, by a file of settings of
# its own, as configuration management would undo an edit of sshd_config. Connections stay, and new ones wait a moment.

# Several components share the file and the setting, so they take turns. Only root can open, and so lock, a host key.
for key in $(setting hostkey); do
    [ -r "$key" ] || continue
    exec 9<"$key"
    timeout 60 flock 9 2>/dev/null
    case $? in 124 | 143) fail "another run has held the lock on $key for a minute" ;; esac
    require_settings
    break
done

configs=$(setting 'debug2: load_server_config: filename')
config=$(printf '%s\n' "$configs" | head -n 1)
# The folders from which sshd includes every *.conf.
included=$(setting 'debug2: .*: new include' | sed -n 's|/\*\(\.conf\)\{0,1\}$||p')
drop_ins=$(echo "$included" | grep -m 1 '/sshd_config\.d$' || echo "$included" | head -n 1)
drop_ins=${drop_ins:-${config%/*}/sshd_config.d}
own_file=${drop_ins%/*}/portcullis_user_authorities
own_settings=$drop_ins/10-portcullis.conf
# No wildcard matches a hidden file.
hidden_settings=$drop_ins/.portcullis.$$
named=$(setting trustedusercakeys)
named=${named:-none}
pid_file=$(setting pidfile)

# --- The file.

if [ "$named" = none ]; then file=$own_file; else file=$named; fi
[ ! -L "$file" ] || file=$(readlink -f "$file")
edit_authorities() {
    [ -d "${file%/*}/" ] || fail "the folder of sshd's TrustedUserCAKeys, $file, does not exist: create it"
    (cd "${file%/*}/" && sh -c "$edit" edit-file "./${file##*/}" "$marker" "" "$1" "$2" false 0)
}

# Prints every file that sshd's configuration names, also in Match blocks.
list_named_files() {
    printf '%s\n' "$configs" | while read -r each; do cat "$each" 2>/dev/null && echo; done |
        sed -n 's/^[[:space:]]*TrustedUserCAKeys[[:space:]=]*"\{0,1\}\([^"[:space:]]*\).*/\1/Ip'
}

# Of what is named twice, sshd takes the first. Where others have named a file of their own since, it lets nobody in by theirs,
# so that all authorities move there. Lines that somebody has written into the file here by hand stay, and so does the file.
if [ "$file" = "$own_file" ] && [ -e "$own_settings" ] && ! grep -Eqv '^[^ ]+ [^ ]+ managed-by=[^ ]+$' "$own_file"; then
    theirs=$(list_named_files | grep -Fvx -e "$own_file" -e none | head -n 1)
    if [ -f "$theirs" ]; then
        mv "$own_settings" "$hidden_settings"
        # It may be for some users alone.
        if [ "$(read_settings && setting trustedusercakeys)" = "$theirs" ] &&
            while read -r type blob of; do
                (file=$theirs marker=$of && edit_authorities "$type:$blob" "") >/dev/null || break
            done <"$own_file" && [ -z "$type" ]; then
            file=$theirs
            rm -f "$hidden_settings"
        else
            mv "$hidden_settings" "$own_settings"
        fi
    fi
fi

if [ "$release" = true ]; then
    add=
    remove=$(edit_authorities "" "" | sed 's/^key //;s/ /:/' | tr '\n' ,) || exit 1
fi
keys=$(edit_authorities "$add" "$remove") || exit 1

# --- The setting.

is_sshd() { grep -qsx sshd "/proc/$1/comm"; }
stat_pid_file() { stat -c '%i %y' "$pid_file" 2>/dev/null; }
list_sockets() {
    cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
        awk -v port=":$(printf %04X "$port")" '$4 == "0A" && $2 ~ port { print "socket:[" $10 "]" }'
}

# Prints the ID of the sshd process that listens on the port, if there is one.
find_listener() {
    sockets=$(list_sockets)
    [ -z "$sockets" ] || for each in $(grep -lsx sshd /proc/[0-9]*/comm | cut -d / -f 3); do
        ! ls -l "/proc/$each/fd" 2>/dev/null | grep -qF "$sockets" || echo "$each"
    done
}

# Makes a running sshd reload, and waits until it listens again. One that starts on demand reads its settings then.
reload_sshd() {
    pid=$(cat "$pid_file" 2>/dev/null) observe=stat_pid_file
    is_sshd "$pid" || pid=$(find_listener) observe=list_sockets
    [ -n "$pid" ] || return 0
    # sshd exits if it reloads invalid settings.
    require_settings
    before=$($observe)
    kill -HUP $pid || return 1
    for _ in $(seq 50); do
        now=$($observe)
        [ "${now:-$before}" = "$before" ] || return 0
        # A socket-activated sshd may exit instead. The socket then starts the next one.
        is_sshd "$pid" || [ -z "$(list_sockets)" ] || return 0
        sleep 0.1
    done
    return 1
}

# Release 0.4.0 and earlier wrote "Made by", and kept the file older than the pid file once sshd had loaded it.
loaded='# sshd has loaded this file.'
is_loaded() {
    grep -qFx "$loaded" "$own_settings" || { grep -q '^# Made by' "$own_settings" && [ "$pid_file" -nt "$own_settings" ]; }
}

remedy="add 'TrustedUserCAKeys $own_file' at the top of sshd_config, and restart sshd"
if [ "$named" = none ] && [ -n "$keys" ] && [ ! -e "$own_settings" ]; then
    [ -n "$included" ] || fail "sshd includes no sshd_config.d: $remedy"
    # Audits expect the owner and mode of sshd_config.
    mkdir -p -m 755 "$drop_ins" && printf '%s\n' "# Written by Portcullis, $marker." "TrustedUserCAKeys $own_file" >"$hidden_settings" &&
        chown "$(stat -Lc %u:%g "$config")" "$hidden_settings" && chmod "$(stat -Lc %a "$config")" "$hidden_settings" &&
        mv -f "$hidden_settings" "$own_settings" || fail "$own_settings cannot be written"
    [ "$(read_settings && setting trustedusercakeys)" = "$own_file" ] || {
        rm -f "$own_settings"
        fail "sshd ignores $own_settings: $remedy"
    }
fi
if [ -e "$own_settings" ] && [ ! -s "$own_file" ] && [ "$release" = true ]; then
    rm -f "$own_settings"
    reload_sshd
    rm -f "$own_file"
elif [ -e "$own_settings" ] && ! is_loaded; then
    # Also where this was cut off the last time.
    reload_sshd || fail "sshd did not reload $own_settings: restart sshd"
    printf '\n%s\n' "$loaded" >>"$own_settings"
elif [ ! -e "$own_settings" ] && [ -e "$own_file" ] && [ ! "$file" -ef "$own_file" ] && ! list_named_files | grep -qFx "$own_file"; then
    reload_sshd || fail "sshd did not reload its settings, which name $file: restart sshd"
    rm -f "$own_file"
fi

# What is reported counts as trusted: sshd itself has to name that file.
if [ -n "$keys" ]; then
    told=$(read_settings && setting trustedusercakeys)
    [ ! -L "$told" ] || told=$(readlink -f "$told")
    [ "$told" = "$file" ] || fail "sshd takes its authorities from ${told:-nowhere}, and not from $file: see TrustedUserCAKeys in its settings"
fi

report "$keys"
