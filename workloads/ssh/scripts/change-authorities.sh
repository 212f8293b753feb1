# Changes the managed authorities whose certificates this machine's sshd takes from users. Follows sshd.sh, and is given
# $marker, $release and $edit, the text of edit-file.sh, besides.
#
# sshd reads the file of authorities at each login. Where it has none yet, it is told of one, once, by a file of settings of
# its own: connections stay as they are then, and new ones wait for some milliseconds.

[ -n "$settings" ] || fail "sshd does not tell its settings, so that nothing was changed: see what sshd -t says"
folder=$(setting hostkey | sed -n '1s|/[^/]*$||p')
file=$(setting trustedusercakeys)
own_file=$folder/portcullis_user_authorities
own_settings=$folder/sshd_config.d/10-portcullis.conf
pid_file=$(setting pidfile)

# --- The file.

case $file in '' | none) file=$own_file ;; esac
[ ! -L "$file" ] || file=$(readlink -f "$file")
edit_authorities() {
    (cd "${file%/*}/" && sh -c "$edit" edit-file "./${file##*/}" "$marker" "" "$1" "$2" false 0)
}

# Of what is named twice, sshd takes the first. Where others have named a file of their own since, it lets nobody in by theirs,
# so that all authorities move there. Lines that somebody has written into the file here by hand stay, and so does the file.
if [ "$file" = "$own_file" ] && [ -e "$own_settings" ] && ! grep -Eqv '^[^ ]+ [^ ]+ managed-by=[^ ]+$' "$own_file"; then
    theirs=$(cat "$folder/sshd_config" "$folder"/sshd_config.d/*.conf 2>/dev/null |
        sed -n 's/^[[:space:]]*[Tt]rusted[Uu]ser[Cc][Aa][Kk]eys[[:space:]=]*"\{0,1\}\([^"[:space:]]*\).*/\1/p' |
        grep -Fvx -e "$own_file" -e none | head -n 1)
    if [ -f "$theirs" ]; then
        mv "$own_settings" "$own_settings.off"
        # It may be for some users alone.
        if [ "$(settings=$(sshd_settings) && setting trustedusercakeys)" = "$theirs" ] &&
            while read -r type blob of; do
                (file=$theirs marker=$of && edit_authorities "$type:$blob" "") >/dev/null || break
            done <"$own_file" && [ -z "$type" ]; then
            file=$theirs
            rm -f "$own_settings.off"
        else
            mv "$own_settings.off" "$own_settings"
        fi
    fi
fi

if [ "$release" = true ]; then
    add=
    remove=$(edit_authorities "" "" | sed 's/^key //;s/ /:/' | tr '\n' ,) || exit 1
fi
keys=$(edit_authorities "$add" "$remove") || exit 1

# --- The setting.

# Who starts anew with settings that are no good does not come back. Who does writes the file of its id once it listens
# again, which is waited for: nobody is refused meanwhile who comes after this.
read_settings_anew() {
    written() { stat -c '%i %y' "$pid_file" 2>/dev/null; }
    before=$(written) && sshd -t 2>/dev/null && kill -HUP "$(cat "$pid_file")" || return 1
    tries=0
    while now=$(written); [ "${now:-$before}" = "$before" ] && [ "$tries" -lt 50 ]; do
        tries=$((tries + 1))
        sleep 0.1
    done
    [ "${now:-$before}" != "$before" ]
}

# Only settings older than the pid file count as loaded. If the clock was set back, the two `touch` calls keep that true.
needs_reload() {
    [ ! "$own_settings" -nt "$pid_file" ] || return 0
    [ -e "$own_settings" ] && [ -e "$pid_file" ] && [ ! "$pid_file" -nt "$own_settings" ]
}

if [ "$file" = "$own_file" ] && [ -n "$keys" ] && [ ! -e "$own_settings" ]; then
    [ -d "$folder/sshd_config.d" ] || fail "sshd trusts no authority, and there is no $folder/sshd_config.d to tell it so: set TrustedUserCAKeys to $own_file in its settings"
    { echo "# Made by Portcullis, $marker." && echo "TrustedUserCAKeys $own_file"; } >"$own_settings.new" &&
        { [ ! "$pid_file" -nt "$own_settings.new" ] || touch -r "$pid_file" "$own_settings.new"; } &&
        chmod 644 "$own_settings.new" && mv "$own_settings.new" "$own_settings" || fail "$own_settings cannot be written"
    sshd -t 2>/dev/null && [ "$(settings=$(sshd_settings) && setting trustedusercakeys)" = "$own_file" ] || {
        rm -f "$own_settings"
        fail "sshd does not take $own_settings, which was removed again: set TrustedUserCAKeys to $own_file in its settings"
    }
fi
if [ -e "$own_settings" ] && [ ! -s "$own_file" ] && [ "$release" = true ]; then
    rm -f "$own_settings"
    read_settings_anew
    rm -f "$own_file"
elif needs_reload; then
    # Also where this was cut off the last time.
    read_settings_anew || fail "sshd did not reload $own_settings: restart sshd"
    ! needs_reload || touch -d "@$(($(stat -c %Y "$pid_file") - 1))" "$own_settings"
elif [ "$file" != "$own_file" ] && [ ! -e "$own_settings" ] && [ -e "$own_file" ]; then
    read_settings_anew || fail "sshd could not be told that its authorities are in $file: have it read its settings anew"
    rm -f "$own_file"
fi

# What is reported counts as trusted: sshd itself has to name that file.
if [ -n "$keys" ]; then
    told=$(settings=$(sshd_settings) && setting trustedusercakeys)
    [ ! -L "$told" ] || told=$(readlink -f "$told")
    [ "$told" = "$file" ] || fail "sshd takes its authorities from ${told:-nowhere}, and not from $file: see TrustedUserCAKeys in its settings"
fi

report "$keys"
