#!/usr/bin/env bash
# What an operator's script might do; ScriptCompatibilityTest runs it. Use only what the last release has.

# step EXPECTATION ARGUMENT...    Prints the command, its output and its exit code.
step() {
  echo ">>> $*"
  shift
  # A terminal would mix warnings into the JSON.
  if [[ $* == *--json* ]]; then
    flotilla "$@" 2>>warnings.txt
  else
    flotilla "$@"
  fi
  printf '\n<<< %d\n' $?
}
works() { step works "$@"; }
fails() { step fails "$@"; }

# await PATTERN ARGUMENT...    Repeats a command until it succeeds with matching output, for at most a minute.
await() {
  local deadline=$((SECONDS + 60)) output
  until output=$(flotilla "${@:2}" 2>&1) && [[ $output =~ $1 ]]; do
    if ((SECONDS > deadline)); then
      echo "flotilla ${*:2} still prints: $output"
      exit 1
    fi
  done
}

await '' cluster health
works cluster health --json
works cluster status --json
works cluster config set log.retention.ms=30d
works cluster config get log.retention.ms --json
works mirror create old --topics copied

works topic create orders --partitions 2 --config backup.enable=true
fails topic create orders
fails topic create --no-such-option
fails topic describe missing --json
printf 'a:1\nb:2\nc:3\n' | works produce orders --key-separator : --partition 0 --header from=script
works consume orders --group billing --from-beginning --max-messages 3 --json
echo 4 | works produce orders --key d --value-type int64 --partition 1
printf 'two\nlines\n' | works produce orders --whole --key 5 --key-type int32 --partition 1
works consume orders --partition 1 --offset 0 --max-messages 1 --value-type int64 --rack east --json
works topic alter orders --config retention.ms=60d

echo '{"type": "record", "name": "Payment", "fields": [{"name": "id", "type": "int"}]}' >payment.avsc
echo '"string"' >incompatible.avsc
await '' schema list
works schema register payments-value payment.avsc --json
fails schema check payments-value incompatible.avsc --json
works schema get payments-value --json
works schema list --details --json

echo a-long-password | works user create ann
works user list --json
works acl create --user ann --consumer --topic orders --group billing
works acl list --json
works acl explain --user ann --operation read --topic orders --json
works quota create --user ann producer_byte_rate=1048576
works quota list --json

works group seek workers --create share --topic orders --to-start --json
works group describe workers --json
works group seek billing --to-start --json
works group describe billing --json
works group explain billing --json
works group list --lag --json
works group export billing
flotilla group export billing >billing.csv
works group seek billing --from-file billing.csv --json
works group seek billing --to-end --json
works group export --regex 'bill.*'
works group seek --regex 'bill.*' --to-start --backward-only --json
works group seek billing --to-end --json

await '' mirror verify old --source "$SOURCE"
works mirror list --json
works mirror status old --partitions --json
fails mirror recopy missing --yes
works mirror failover old --newest-offsets --yes

await '"caughtUp" ?: ?true' backup status --json
works backup status --json
works backup verify orders --json
works topic restore orders --as orders-again --json
works topic list --details --json
works topic describe orders --json
works topic explain orders --json
works partition explain orders-0 --json
works partition verify orders-0 --json
works broker list --json
fails broker empty-dir 1 /no/such/directory
works cluster rebalance --dry-run --json

works export --json
flotilla export >cluster.yaml
works quota delete --user ann producer_byte_rate
fails apply cluster.yaml --check --json
works apply cluster.yaml --yes --json

works topic trim orders --partition 0 --before-offset 1 --json
works group delete-offsets workers --topic orders
works group delete billing
works schema delete payments-value
works topic delete orders
