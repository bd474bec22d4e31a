#!/bin/sh
# `systemctl` for a test machine without systemd: starts and stops the units of Debian's Redis packages,
# with the ExecStartPre of their drop-in files.
set -eu
[ "$1" != daemon-reload ] || exit 0
pid_file=/run/$2.main-pid
unit=$2
hooks() { cat /etc/systemd/system/"$unit".service.d/*.conf 2> /dev/null | sed -n "s/^$1=+//p"; }
case $1 in
  start)
    hooks ExecStartPre | sh -e
    command=$(sed -n 's/^ExecStart=//p' "/lib/systemd/system/$2.service")
    setpriv --reuid=redis --regid=redis --clear-groups $command > /dev/null 2>&1 &
    echo $! > "$pid_file"
    ;;
  stop | kill)
    [ -e "$pid_file" ] || exit 0
    pid=$(cat "$pid_file")
    if [ "$1" = stop ]; then kill "$pid"; else kill -KILL "$pid"; fi
    while grep -qsv ') Z ' "/proc/$pid/stat"; do sleep 0.05; done
    rm "$pid_file"
    ;;
esac
