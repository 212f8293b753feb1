/** Builds a shell script that kills a remote command's processes on Linux, over the same SSH connection. */

/** How long processes have between TERM and KILL. */
export const TERM_GRACE_MS = 2_000;

/**
 * Builds the script. A process belongs to the command (`found`) if it started after the connection's sshd, and:
 * - its parent is that sshd or another process of the command, or
 * - it shares a session with a process of the command, or
 * - it inherited this connection's SSH_CONNECTION.
 *
 * An orphan that hides its environment, as under sudo, may belong to the command (`unclear`) if it is in the script's
 * cgroup and its session began between sshd and the script's session (`own`). Such orphans are reported but not
 * signalled. Process IDs wrap around, so a session's ID alone does not date it: `older_sessions` excludes those with a
 * member older than sshd, and 0, which stands for no visible session.
 *
 * `unsignalled` lists the found processes that sshd's TERM did not reach.
 * `scan` first runs twice, since a child can be listed before its parent. `wait_for_end` takes a timeout in hundredths
 * of a second, and optionally a signal to repeat.
 *
 * The script's last line is `remaining:` and the surviving process IDs. Without Linux's /proc, that line is missing.
 * @param isGroupSignalled whether sshd has already sent TERM to the command's process group
 */
export function buildStopScript(isGroupSignalled: boolean): string {
    return `
inspect() {
    read -r line 2>/dev/null <"/proc/$1/stat" || return 1
    set -- \${line##*) }
    state=$1 parent=$2 group=$3 session=$4 started=\${20}
    [ "$state" != Z ]
}
contains() { case "$1 " in *" $2 "*) ;; *) return 1 ;; esac; }
inherits() { tr '\\0' '\\n' 2>/dev/null <"/proc/$1/environ" | grep -qxF "SSH_CONNECTION=$SSH_CONNECTION"; }
is_recent() {
    ! contains "$older_sessions" "$1" || return 1
    if [ "$sshd" -lt "$own" ]; then [ "$1" -gt "$sshd" ] && [ "$1" -lt "$own" ]
    else [ "$1" -gt "$sshd" ] || [ "$1" -lt "$own" ]; fi
}
scan() {
    found= unsignalled= unclear=
    for path in /proc/[0-9]*; do
        pid=\${path#/proc/}
        inspect "$pid" || continue
        if [ "$started" -lt "$since" ]; then
            contains "$older_sessions" "$session" || older_sessions="$older_sessions $session"
            continue
        fi
        [ "$session" != "$own" ] && [ "$session" != "$sshd_session" ] || continue
        if [ "$parent" = "$sshd" ] || contains "$sessions" "$session" || contains "$found" "$parent" || inherits "$pid"; then
            found="$found $pid"
            contains "$sessions" "$session" || sessions="$sessions $session"
            if [ "$group" != "$session" ] || { [ "$pid" = "$session" ] && [ "$parent" != "$sshd" ]; }; then
                unsignalled="$unsignalled $pid"
            fi
        elif is_recent "$session" && ! inspect "$session" && [ "$(cat "$path/cgroup" 2>/dev/null)" = "$cgroup" ] &&
            ! grep -q SSH_CONNECTION= "$path/environ" 2>/dev/null; then
            unclear="$unclear $pid"
        fi
    done
}
read_clock() { read -r now line </proc/uptime; now=\${now%.*}\${now#*.}; }
wait_for_end() {
    read_clock; deadline=$((now + $1))
    while scan; [ -n "$found$unclear" ] && read_clock && [ "$now" -lt "$deadline" ]; do
        [ -z "$2" ] || kill "$2" $found 2>/dev/null
        sleep 0.1
    done
}
inspect $$ && own=$session && inspect "$own" && sshd=$parent && inspect "$sshd" || exit 1
since=$started sshd_session=$session sessions= older_sessions=" 0" cgroup=$(cat /proc/$$/cgroup 2>/dev/null)
scan; scan
kill -TERM ${isGroupSignalled ? "$unsignalled" : "$found"} 2>/dev/null
wait_for_end ${TERM_GRACE_MS / 10}
kill -KILL $found 2>/dev/null
wait_for_end 200 -KILL
echo "remaining:$found$unclear"
`;
}

/** Returns the IDs of the processes that survived, or undefined if the script did not finish. */
export function parseRemaining(output: string): readonly string[] | undefined {
    return /remaining:((?: \d+)*)\n$/.exec(output)?.[1]?.split(" ").slice(1);
}
