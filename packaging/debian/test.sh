#!/bin/sh
# packaging/debian/test.sh FILE: installs the package on a machine booted with systemd, uses its
# service like an operator, and removes the package again. Needs root, and a private address.
set -eu
limit=30
fail() {
  echo "FAILED: $1"
  journalctl --unit serf --no-pager --lines 20
  exit 1
}
# until_true CLAIM COMMAND...: waits until the command succeeds.
until_true() {
  claim=$1
  shift
  end=$(($(date +%s) + limit))
  until "$@" >/dev/null 2>&1; do
    [ "$(date +%s)" -lt "$end" ] || fail "$claim"
    sleep 0.2
  done
  echo "ok: $claim"
}
shows() {
  serf members | grep -q "$1"
}
logs() {
  journalctl --unit serf --no-pager | grep -q "$1"
}
# Counting lines would also accept the error of an agent that is down, which has two.
both_alive() {
  [ "$(serf members | grep -cw alive)" = 2 ]
}
main_process() {
  systemctl show serf --property MainPID --value
}
has_new_process() {
  systemctl is-active --quiet serf && [ "$(main_process)" != "$before" ]
}

apt-get install --yes "$(realpath "$1")" >/dev/null
! systemctl is-active --quiet serf || fail "an unconfigured agent does not start"
echo "ok: an unconfigured agent does not start"
serf validate -config-dir=/etc/serf >/dev/null || fail "its configuration is valid before the first start"
echo "ok: its configuration is valid before the first start"

serf licenses | grep -q "LIBRARY GENERAL PUBLIC LICENSE" || fail "it has the licence of JavaScriptCore"
echo "ok: it has the licence of JavaScriptCore"

for file in haproxy.cfg.liquid serf.rules.yml; do
  [ -s /usr/share/serf/$file ] || fail "it has $file"
done
[ -x /usr/share/serf/reload-haproxy.sh ] || fail "it has an executable reload-haproxy.sh"
for unit in serf-drain@web serf-render@haproxy serf-resolved; do
  [ "$(systemctl is-enabled $unit)" = disabled ] || fail "it has the unit $unit, and does not enable it"
done
echo "ok: it has the examples and the optional units"

config=/etc/serf/test.json
echo '{"node_name": "one", "event_handlers": ["user:hello=touch /var/lib/serf/hello"]}' >"$config"
systemctl enable --now serf 2>/dev/null
serf members >/dev/null || fail "the agent responds as soon as it has been started"
echo "ok: the agent responds as soon as it has been started"
[ "$(ps -o user= -p "$(main_process)")" = serf ] || fail "it runs as the user serf"
echo "ok: it runs as the user serf"
! runuser -u nobody -- cat "$config" 2>/dev/null || fail "others cannot read its configuration"
echo "ok: others cannot read its configuration"

serf event -coalesce=false hello >/dev/null
until_true "its event handlers run" test -e /var/lib/serf/hello
echo '{"node_name": "one", "tags": {"role": "web"}}' >"$config"
systemctl reload serf
until_true "a reload reads the configuration again" shows role=web

echo '{"services": [{"name": "serf-test", "port": 80}]}' >/etc/serf/services.json
systemctl reload serf
printf '[Service]\nExecStart=sleep 600\n' >/run/systemd/system/serf-test.service
systemctl start serf-test
systemctl enable --runtime --now serf-drain@serf-test 2>/dev/null
systemctl stop serf-test
shows serf.drain.serf-test=systemd || fail "serf-drain@ drains a service before its application stops"
systemctl start serf-test
systemctl start serf-drain@serf-test
! shows serf.drain || fail "serf-drain@ ends the drain after the next start"
echo "ok: serf-drain@ drains a service while its application is stopped"
systemctl disable --runtime --now serf-drain@serf-test 2>/dev/null
systemctl stop serf-test
rm /etc/serf/services.json /run/systemd/system/serf-test.service

address=$(serf members | awk '{ print $2 }')
serf agent -node=two -bind="${address%:*}:7947" -rpc-addr=127.0.0.1:7374 -join="$address" >/dev/null &
second=$!
trap 'kill -9 $second' EXIT
until_true "another agent joins" both_alive
before=$(main_process)
kill -9 "$before"
until_true "an agent that was killed starts again" has_new_process
until_true "it rejoins the cluster" both_alive
before=$(main_process)
apt-get install --yes --reinstall "$(realpath "$1")" >/dev/null
until_true "an upgrade starts the agent again" has_new_process
until_true "after an upgrade it rejoins the cluster" both_alive
! systemctl is-enabled --quiet serf-resolved || fail "an upgrade enables no optional unit"
before=$(main_process)
echo '{"advertise": "203.0.113.1"}' >/etc/serf/public.json
apt-get install --yes --reinstall "$(realpath "$1")" 2>&1 | grep "is a public address" >/dev/null ||
  fail "an upgrade reports a configuration that it rejects"
[ "$(main_process)" = "$before" ] || fail "such an upgrade leaves the agent running"
echo "ok: an upgrade that rejects the configuration says why, and leaves the agent running"
/etc/needrestart/restart.d/serf.service 2>/dev/null
[ "$(main_process)" = "$before" ] || fail "needrestart leaves that agent running too"
echo "ok: needrestart leaves that agent running too"
rm /etc/serf/public.json
echo 'datacenter = "dc1"' >/etc/serf/consul.hcl
apt-get install --yes --reinstall "$(realpath "$1")" 2>&1 | grep "consul.hcl" >/dev/null ||
  fail "an upgrade reports a leftover Consul file"
[ "$(main_process)" = "$before" ] || fail "a leftover Consul file leaves the agent running"
echo "ok: an upgrade reports a leftover Consul file, and leaves the agent running"
rm /etc/serf/consul.hcl
mkdir /run/systemd/system/serf.service.d
printf '[Service]\nExecStart=\nExecStart=%s\n' '/usr/bin/serf agent -config-dir=/etc/serf -tag "site=New York"' \
  >/run/systemd/system/serf.service.d/flags.conf
systemctl daemon-reload
systemctl restart serf
before=$(main_process)
rm -r /run/systemd/system/serf.service.d
apt-get install --yes --reinstall "$(realpath "$1")" >/dev/null
until_true "an upgrade restarts an agent whose flags contain a space" has_new_process
until_true "it rejoins the cluster again" both_alive
lines=$(journalctl --unit serf --no-pager | grep -c "Gracefully shutting down" || true)
[ "$lines" = 0 ] || fail "a restart does not leave the cluster"
echo "ok: a restart does not leave the cluster"
systemctl stop serf
[ "$(systemctl show serf --property Result --value)" = success ] || fail "it stops without an error"
serf members -rpc-addr=127.0.0.1:7374 -name=one | grep -q left || fail "a stop leaves the cluster"
echo "ok: a stop leaves the cluster"

# A root-owned keyring, as left behind by a service that ran as root.
serf keygen | sed 's/.*/["&"]/' >/etc/serf/keyring
socket=unix:/run/serf/serf.sock
# The second agent lacks the key, so do not wait long for a cluster.
echo '{"ready_timeout": "1s"}' >/etc/serf/ready.json
echo "{\"keyring_file\": \"/etc/serf/keyring\", \"rpc_addr\": \"$socket\"}" >"$config"
systemctl start serf
until_true "it listens on a Unix socket" serf members -rpc-addr="$socket"
until_true "it warns of a keyring that it cannot write" logs "Move the file to /var/lib/serf"

apt-get purge --yes serf-ts >/dev/null
! systemctl is-active --quiet serf || fail "a purge stops the agent"
[ "$(ls /var/lib/serf)" = hello ] || fail "a purge removes its files, and only those: $(ls /var/lib/serf)"
echo "ok: a purge removes its files, and only those"
