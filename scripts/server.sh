# shellcheck shell=sh
# Starts, supervises and stops the nodes of a local server.
# The launcher sources this file, and ShellCheck checks it as a part of the launcher.

data=${SIGNALBOX_DATA:-$home/.signalbox}
port=7420
nodes=1
foreground=
index=
SECOND_SERVER='To leave that server running and start another, choose a different --data folder and --port.'

wrong_usage() {
  say "signalbox: $1"
  say "  Run \`signalbox server $verb --help\` to list the options."
  exit 2
}

number() { # OPTION VALUE MIN MAX
  case $2 in '' | *[!0-9]*) wrong_usage "$1 requires a number, but got '$2'." ;; esac
  [ "${#2}" -le 5 ] && [ "$2" -ge "$3" ] && [ "$2" -le "$4" ] || wrong_usage "$1 must be between $3 and $4, but is $2."
}

absolute() {
  case $1 in /*) printf '%s' "$1" ;; *) printf '%s' "$PWD/$1" ;; esac
}

is_server() { # PIDFILE: succeeds if it names a running Signalbox server; sets $pid and $arguments
  pid=$(cat "$1" 2>/dev/null) || return 1
  case $pid in '' | *[!0-9]*) return 1 ;; esac
  arguments=$(command_line_of "$pid") || return 1
  case $arguments in *io.signalbox.boot.Main*) ;; *) return 1 ;; esac
}

has_database() { # Succeeds if the embedded database is running.
  # On Linux, the database lives in /var/lib/signalbox if its account cannot access the data folder.
  digest=none
  [ "$system" != Linux ] || digest=$(printf '%s' "$(cd "$data" && pwd -P)" | sha256sum | cut -c 1-16)
  for folder in "$data" "/var/lib/signalbox/$digest"; do
    ! kill -0 "$(head -n 1 "$folder/pg/data/postmaster.pid" 2>/dev/null)" 2>/dev/null || return 0
  done
  return 1
}

start() {
  passed=
  while [ $# -gt 0 ]; do
    case $1 in
      --*=*)
        option=${1%%=*} value=${1#*=}
        shift
        set -- "$option" "$value" "$@"
        ;;
    esac
    case $1 in
      --port | --data | --db-url | --nodes | --config | --host | --node-index)
        [ $# -ge 2 ] || wrong_usage "$1 requires a value."
        ;;
    esac
    case $1 in
      --port) number --port "$2" 0 65535 && port=$2 && passed="$passed port" && shift 2 ;;
      --nodes) number --nodes "$2" 1 9 && nodes=$2 && passed="$passed nodes" && shift 2 ;;
      --data) data=$2 && shift 2 ;;
      --node-index) number --node-index "$2" 1 9 && index=$2 && shift 2 ;;
      --db-url) db_url=$2 && passed="$passed db_url" && shift 2 ;;
      --config) config=$(absolute "$2") && passed="$passed config" && shift 2 ;;
      --host) host=$2 && passed="$passed host" && shift 2 ;;
      --foreground) foreground=yes && shift ;;
      *) wrong_usage "start has no option '$1'." ;;
    esac
  done
  data=$(absolute "$data")
  [ "$nodes" = 1 ] || [ "$port" != 0 ] || wrong_usage "--nodes requires a --port other than 0."
  [ -z "$foreground" ] || [ "$nodes" = 1 ] || [ -n "$index" ] || wrong_usage "--foreground runs only one node."
  set -- --data "$data"
  for name in $passed; do
    case $name in
      db_url) set -- "$@" --db-url "$db_url" ;;
      config) set -- "$@" --config "$config" ;;
      host) set -- "$@" --host "$host" ;;
    esac
  done
  [ "$nodes" = 1 ] || set -- "$@" --nodes "$nodes"

  need_build $SERVER cli
  prepare_data
  find_missing "$@"
  [ -z "$others" ] || warn_of_other_build
  [ -n "$missing" ] || check_applied
  if [ -n "$foreground" ] && [ -n "$missing" ]; then
    [ -z "$index" ] || set -- "$@" --node-index "$index"
    [ "${index:-1}" != 1 ] || echo "http://127.0.0.1:$port" >"$data/url"
    rm -f "$data/logs/starting-${index:-1}"
    serve_here "$data/node-${index:-1}.pid" --port "$port" "$@" --foreground
  fi
  for i in $missing; do start_node "$i" "$@"; done
  for i in $unannounced $missing; do await_node "$i"; done
  [ -r "$data/url" ] || return 0
  say "data folder $data"
  print_console_url "$(cat "$data/url")"
  printf 'ready %s\n' "$(cat "$data/url")"
  [ -z "$unannounced$missing" ] || start_background_cache
}

print_console_url() { # URL: prints to standard error, because scripts read standard output
  if [ -r "$data/admin.key" ]; then
    say "console $1 (sign in with the key in $data/admin.key)"
  else
    say "console $1"
  fi
}

find_missing() { # ARGUMENT...: sets $missing to the requested nodes that are not running
  missing=
  others=
  unannounced=
  for i in 1 2 3 4 5 6 7 8 9; do
    if is_server "$data/node-$i.pid"; then
      say "Node $i is already running (process $pid) with the data folder $data."
      others=$arguments started=$data/node-$i.pid
      # The command that started this node may have ended before the node was ready.
      if [ -f "$data/logs/starting-$i" ]; then
        unannounced="$unannounced $i"
        eval "process_$i=$pid"
      fi
    elif [ "$i" -le "$nodes" ] && [ "$i" = "${index:-$i}" ]; then
      missing="$missing $i"
    fi
  done
  # A node with another database or other ports would not join the running ones. Only the node count may differ.
  alike="io.signalbox.boot.Main --port $port $*"
  case ${missing:+$others} in
    '' | *"${alike% *} "[2-9]" --node-index "*) ;;
    *) fail "The running nodes were started with other options." "Use the same options, or run \`signalbox server stop\` first. $SECOND_SERVER" ;;
  esac
}

version_in() { # CLASS_PATH: prints the version of the server's jar
  case $1 in */cluster-config-[0-9]*) set -- "${1#*/cluster-config-}" && printf '%s' "${1%%.jar*}" ;; esac
}

warn_of_other_build() { # Warns if the running nodes are not the build that this command would start.
  theirs=$(version_in "$others")
  ours=$(version_in "$(class_path $SERVER)")
  commit=$(product_commit)
  remedy="To replace it, run \`signalbox server stop\`, and then run this command again."
  if [ -n "$theirs" ] && [ "$theirs" != "$ours" ] &&
    [ "$(printf '%s\n' "$theirs" "$ours" | sort -t . -k 1,1n -k 2,2n -k 3,3n | head -n 1)" = "$theirs" ]; then
    say "warning: The running server is $theirs, an older release than this command ($ours), so it has not been upgraded. $remedy"
  elif [ -n "$commit" ] && [ "${others#*"-Dio.signalbox.commit=$commit "}" = "$others" ]; then
    say "warning: The running server is another build than this command ($commit), so it has not been upgraded. $remedy"
  fi
}

running_value() { # OPTION DEFAULT: prints the value that the running nodes were started with
  value=${others#*io.signalbox.boot.Main}
  case $value in *" $1 "*) value=${value#*" $1 "} ;; *) value=$2 ;; esac
  value=${value%% --*}
  printf '%s' "${value% }"
}

check_applied() { # Fails if `start` was given an option that the running nodes do not have.
  ignored=
  for name in $passed; do
    # shellcheck disable=SC3013 # Every supported shell has -ef.
    case $name in
      port) [ "$(running_value --port '')" = "$port" ] || grep -qs ":$port\$" "$data/url" || ignored="$ignored --port $port" ;;
      nodes) [ "$(running_value --nodes 1)" = "$nodes" ] || ignored="$ignored --nodes $nodes" ;;
      host) [ "$(running_value --host 127.0.0.1)" = "$host" ] || ignored="$ignored --host $host" ;;
      # The address may contain a password, so it is not shown.
      db_url) [ "$(running_value --db-url '')" = "$db_url" ] || ignored="$ignored --db-url" ;;
      config) [ "$(running_value --config '')" -ef "$config" ] || ignored="$ignored --config $config" ;;
    esac
  done
  remedy="Run \`signalbox server stop\`, and then run this command again."
  [ -z "$ignored" ] || fail "The server is already running with other options, so this was not applied:$ignored." "$remedy $SECOND_SERVER"
  file=$(running_value --config '')
  if [ -f "$file" ] && [ -n "$(find -H "$file" -newer "$started" 2>/dev/null)" ]; then
    say "warning: $file has changed since the server started, and the change was not applied. $remedy"
  fi
}

prepare_data() {
  if [ ! -d "$data" ]; then
    # The embedded database may run as another user, which must be able to traverse the folder.
    { mkdir -p "$data" && chmod 711 "$data"; } 2>/dev/null || fail "The data folder $data cannot be created." "Choose another with --data or SIGNALBOX_DATA."
  fi
  mkdir -p "$data/logs" 2>/dev/null && [ -w "$data" ] || fail "The data folder $data is not writable." \
    "Choose another with --data or SIGNALBOX_DATA, or run as its owner."
}

detacher() { # Prints the command that lets a process outlive this terminal.
  if [ "$system" = Linux ] && command -v setsid >/dev/null 2>&1; then echo setsid; else echo nohup; fi
}

start_node() { # INDEX ARGUMENT...: starts the node in the background
  node=$1
  shift
  [ "$nodes" = 1 ] || set -- "$@" --node-index "$node"
  console=$data/logs/console-$node.log
  : >"$console"
  : >"$data/logs/starting-$node"
  # The file may name a server in another container, which then refuses this one.
  rm -f "$data/node-$node.previous"
  [ ! -f "$data/node-$node.pid" ] || mv "$data/node-$node.pid" "$data/node-$node.previous"
  $(detacher) "$home/signalbox" _serve "$data/node-$node.pid" --port "$port" "$@" >>"$console" 2>&1 </dev/null &
  eval "process_$node=$!"
}

await_node() { # INDEX: waits until the node is ready
  console=$data/logs/console-$1.log
  process=
  eval "process=\$process_$1"
  begun=$(date +%s)
  while ! grep -q '^ready ' "$console"; do
    # Another user's process accepts no signal.
    if ! kill -0 "$process" 2>/dev/null && ! is_server "$data/node-$1.pid"; then
      progress_end
      cat "$console" >&2
      rm -f "$data/logs/starting-$1"
      mv "$data/node-$1.previous" "$data/node-$1.pid" 2>/dev/null || rm -f "$data/node-$1.pid"
      ! grep -qE 'OutOfMemoryError|Could not create the Java|initialization of VM|Could not find or load main' "$console" \
        || say "Check the JVM options in SIGNALBOX_JAVA_OPTS and JAVA_TOOL_OPTIONS. A heap of 512 MiB (-Xmx512m) is enough to start."
      fail "The server exited before it was ready." "See the logs in $data/logs."
    fi
    taken=$(($(date +%s) - begun))
    [ "$taken" -lt "${SIGNALBOX_START_TIMEOUT:-120}" ] || fail "The server is not ready after $taken s and is still starting." \
      "Run this command again to wait longer, \`signalbox server logs\` to see why, or \`signalbox server stop\` to stop it."
    [ "$taken" -lt 1 ] || progress "Starting ($taken s)"
    sleep 0.1
  done
  rm -f "$data/node-$1.previous" "$data/logs/starting-$1"
  [ "${taken:-0}" -lt 1 ] || progress_end
  grep '^warning: ' "$console" >&2 || true
  # The server writes only the location of a new key, so that the key stays out of the logs.
  key_file=$(sed -n 's/^admin key, kept in //p' "$console")
  [ -z "$key_file" ] || say "admin key, kept in $key_file: $(cat "$key_file")"
  ready=$(sed -n 's/^ready //p' "$console" | head -n 1)
  [ "$1" != 1 ] || printf '%s\n' "$ready" >"$data/url"
  [ "$nodes" = 1 ] || say "node $1: ready $ready"
}

parse_options() { # COMMAND ARGUMENT...: parses the options of `stop`, `logs` and `data-dir`
  verb=$1
  shift
  follow=
  index=
  while [ $# -gt 0 ]; do
    case $1 in
      --data) [ $# -ge 2 ] || wrong_usage "--data requires a value."; data=$2 && shift 2 ;;
      --data=*) data=${1#*=} && shift ;;
      --node)
        [ "$verb" = stop ] || wrong_usage "$verb has no option '$1'."
        [ $# -ge 2 ] || wrong_usage "--node requires a value."
        number --node "$2" 1 9 && index=$2 && shift 2
        ;;
      --follow | -f) [ "$verb" = logs ] || wrong_usage "$verb has no option '$1'."; follow=yes && shift ;;
      *) wrong_usage "$verb has no option '$1'." ;;
    esac
  done
  data=$(absolute "$data")
}

stop() {
  parse_options stop "$@"
  if [ "$index" = 1 ] && is_server "$data/node-1.pid" && has_database; then
    for node in 2 3 4 5 6 7 8 9; do
      ! is_server "$data/node-$node.pid" || fail "Node 1 runs the embedded database, which node $node needs." \
        "Stop all nodes with \`signalbox server stop\`. With an external database (\`server start --db-url URL\`), any node can be stopped alone."
    done
  fi
  [ -n "$index" ] || cancel_background_cache
  stopped=
  # Node 1 stops last, because it runs the embedded database.
  for node in ${index:-9 8 7 6 5 4 3 2 1}; do
    file=$data/node-$node.pid
    [ -f "$file" ] || continue
    if is_server "$file"; then
      kill "$pid" 2>/dev/null || fail "Process $pid cannot be stopped." "Run this command as the user that started it."
      waited=0
      # The limit exceeds the default of signalbox.stop-timeout.
      while is_server "$file" && [ $waited -lt 1650 ]; do
        [ $waited != 100 ] || say "Process $pid is finishing its requests and calls."
        sleep 0.1
        waited=$((waited + 1))
      done
      if is_server "$file"; then
        say "Process $pid did not stop within 165 s, so it is being killed."
        kill -9 "$pid" 2>/dev/null || true
      fi
      say "Stopped process $pid."
      stopped=yes
      rm -f "$file"
    fi
  done
  # The files of a server that was not found stay, because it may run in another container.
  [ -n "$index" ] || [ -z "$stopped" ] || rm -f "$data/url"
  await_background_cache
  [ -n "$stopped" ] || fail "No ${index:+such }server is running in $data." "If the server uses another data folder, pass it with --data DIR."
}

logs() {
  parse_options logs "$@"
  set --
  for file in "$data"/logs/*.log; do
    [ -f "$file" ] && set -- "$@" "$file"
  done
  [ $# -gt 0 ] || fail "There are no logs in $data/logs." "If the server uses another data folder, pass it with --data DIR."
  if [ -n "$follow" ]; then exec tail -n 50 -F "$@"; fi
  exec tail -n 200 "$@"
}
