#!/bin/sh
# Reloads HAProxy, and fails unless a new worker takes over. Both `haproxy -c` and
# `systemctl reload` succeed if HAProxy cannot bind a port. Needs socat and pgrep.
set -eu
# The checksum of a configuration that is not yet confirmed, and the PIDs from before its reload.
attempt=/run/reload-haproxy.attempt

# A failing reload refuses connections for seconds, so do not repeat it when serf render retries.
sum=$(cksum < /etc/haproxy/haproxy.cfg)
if ! grep -qsxF "$sum" $attempt; then
  rm -f $attempt
  old=$(pgrep haproxy) || [ $? = 1 ]
  systemctl reload haproxy
  printf '%s\n' "$sum" "$old" > $attempt
fi

command -v socat > /dev/null || { echo 'Install socat, which confirms the reload' >&2; exit 1; }
end=$(($(date +%s) + 10))
while :; do
  worker=$(echo 'show info' | socat -t 2 - /run/haproxy/admin.sock 2> /dev/null | sed -n 's/^Pid: //p')
  if [ -n "$worker" ] && ! grep -qxF "$worker" $attempt; then exec rm $attempt; fi
  [ "$(date +%s)" -lt $end ] || break
  sleep 0.1
done
echo 'No new HAProxy worker answers at /run/haproxy/admin.sock. Fix the error in "journalctl -u haproxy", and run "systemctl reload haproxy"' >&2
exit 1
