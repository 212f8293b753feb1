# What the programs for workers begin with: what sshd says of itself, and how that is reported. Runs as root, by a document
# that sets $user, $add and $remove.

fail() {
    printf '%s\n' "portcullis: $1" >&2
    exit 1
}

umask 077
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin
LC_ALL=C
export PATH LC_ALL
cd / || exit 1

# Once more what the document's patterns hold: this runs as root.
case $add$remove in *[!A-Za-z0-9@.:+/=,-]*) fail "Add and Remove are lists of <type>:<base64>, joined by commas" ;; esac

# Sets $settings to sshd's configuration for a login from this machine's network. A Match block fails unless -C has what
# it tests, and -dd adds the names of the files that sshd reads.
read_settings() {
    settings=$("$sshd" -T -dd -C "user=$user,host=$address,addr=$address,laddr=$address,lport=$port" 2>&1) && return
    # If a socket starts sshd, this folder exists only while sshd runs.
    missing=$(setting 'Missing privilege separation directory:')
    [ -n "$missing" ] && mkdir -m 755 "$missing" 2>/dev/null && read_settings
}

# OpenSSH prints keywords in lower case before 10.4, and in mixed case since. Its log lines end with CRLF.
setting() { printf '%s\n' "$settings" | tr -d '\r' | sed -n "s/^$1 //Ip"; }

require_settings() {
    read_settings || fail "sshd -T failed: $(printf '%s\n' "$settings" | tr -d '\r' |
        grep -Ev '^debug[0-9]:|(Deprecated|Unsupported) option|: terminating, ' | tail -n 2 | tr '\n' ' ')"
}

sshd=$(command -v sshd) || fail "sshd is not installed, or not on PATH"
address=127.0.0.1 port=22
require_settings
# ListenAddress can have its own port. Prefer one that other machines reach over IPv4.
listeners=$(setting listenaddress | sed 's/ .*//')
listener=$(echo "$listeners" | grep -Ev -m 1 '^(127\.|\[)' || echo "$listeners" | head -n 1)
address=${listener%:*} port=${listener##*:}
case $address in
    0.0.0.0 | \[*) address=$(ip -o -4 address show scope global 2>/dev/null | sed -n '1s/.* inet \([0-9.]*\).*/\1/p') ;;
esac
address=${address:-127.0.0.1}
require_settings

# sshd also lists its default host keys where they do not exist.
host_keys=$(
    setting hostkey | while read -r key; do
        { ssh-keygen -y -f "$key" </dev/null || cat "${key%.pub}.pub"; } 2>/dev/null |
            while read -r type blob _; do echo "hostkey $type $blob"; done
    done
)
[ -n "$host_keys" ] || fail "no host key of this machine's sshd can be read"

# The setting was called PubkeyAcceptedKeyTypes before OpenSSH 8.5.
case ,$(setting 'pubkeyaccepted[a-z]*') in
    *,ssh-ed25519-cert*,ecdsa-sha2-nistp256-cert* | *,ecdsa-sha2-nistp256-cert*,ssh-ed25519-cert*) only_type= ;;
    *,ssh-ed25519-cert*) only_type=ed25519 ;;
    *,ecdsa-sha2-nistp256-cert*) only_type=ecdsa ;;
    *) only_type= ;;
esac

# Prints where to log in, by which keys the machine is known, and the managed keys that it now has.
report() {
    echo "portcullis 1"
    echo "user $user"
    ! command -v getent >/dev/null || getent passwd "$user" >/dev/null || echo nouser
    echo "port $port"
    [ -z "$only_type" ] || echo "only $only_type"
    printf '%s\n' "$host_keys"
    # They may come from a process of the user's: nothing but keys passes.
    printf '%s\n' "$1" | sed -n '/^key [a-z0-9@.-]* [A-Za-z0-9+/=]*$/p'
    echo end
}
