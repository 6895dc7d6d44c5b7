# shellcheck shell=sh
# Builds the startup cache, in the foreground or beside a running server.
# The launcher sources this file, and ShellCheck checks it as a part of the launcher.

cache_lock=$output/cache.lock
server_cache=$output/server.aot
cli_cache=$output/cli.aot

# The startup cache is Java's ahead-of-time cache, recorded from a short training run. It is optional and only saves time.
is_cached() { # CACHE PROGRAM: Java rejects a cache that is older than one of the jars
  [ -f "$1" ] || return 1
  [ -n "$packaged" ] || [ -z "$(find "$home/$2"/target/*.jar "$home/$2/target/lib" -newer "$1" 2>/dev/null | head -n 1)" ]
}

find_cache() { # CACHE PROGRAM: sets $cache_flag to the JVM flag that uses the cache, if it is usable
  cache_flag=
  ! is_cached "$1" "$2" || cache_flag=-XX:AOTCache=$1
}

should_build_cache() {
  ! { is_cached "$server_cache" $SERVER && is_cached "$cli_cache" cli; } && mkdir -p "$output" 2>/dev/null && [ -w "$output" ]
}

need_cache() { # Builds the cache in the foreground.
  should_build_cache || return 0
  lock "$cache_lock"
  if should_build_cache; then
    say "Building the startup cache."
    build_cache || say "signalbox: Warning: the startup cache could not be built, so servers start more slowly. See $output/training.log."
  fi
  rm -rf "$cache_lock"
}

start_background_cache() {
  [ "${SIGNALBOX_BACKGROUND_CACHE:-}" != off ] && should_build_cache && try_lock "$cache_lock" || return 0
  $(detacher) nice -n 19 "$home/signalbox" _cache >/dev/null 2>&1 </dev/null &
  echo $! >"$cache_lock/pid"
}

is_cache_builder() { # PID
  case $(command_line_of "$1") in *"/signalbox _cache"*) ;; *) return 1 ;; esac
}

cancelled=
cancel_background_cache() {
  builder=$(cat "$cache_lock/pid" 2>/dev/null) || return 0
  if is_cache_builder "$builder" && kill "$builder" 2>/dev/null; then cancelled=$builder; fi
}

await_background_cache() { # Waits until a cancelled build has cleaned up and exited.
  [ -n "$cancelled" ] || return 0
  # The build releases its lock before it exits, so the lock does not tell when it has finished.
  while is_cache_builder "$cancelled"; do sleep 0.1; done
  # A build that was cancelled in its first moment has not released the lock.
  [ "$(cat "$cache_lock/pid" 2>/dev/null)" != "$cancelled" ] || rm -rf "$cache_lock"
}

build_cache() { # The caller holds the cache lock. The files are written inside the lock and then renamed into place.
  trainee='' step='' scratch=''
  trap 'trap "" INT TERM HUP; end_training; rm -rf "$cache_lock"; exit 1' INT TERM HUP
  code=0
  # The database's programs name the folder by its real path. On macOS, TMPDIR is behind a link.
  scratch=$(mktemp -d "$(cd "${TMPDIR:-/tmp}" && pwd -P)/signalbox-training.XXXXXX") && chmod 711 "$scratch" \
    && train >"$output/training.log" 2>&1 \
    && mv "$cache_lock/cli.aot" "$cli_cache" && mv "$cache_lock/server.aot" "$server_cache" || code=1
  end_training
  trap - INT TERM HUP
  return $code
}

run_step() { # COMMAND...: a shell handles signals at once only while it is in `wait`
  "$@" &
  step=$!
  wait $step && step=
}

# shellcheck disable=SC2086,SC2046 # Flags are split into words.
train() { # Records a temporary server, whose warm-up does typical work, and the CLI.
  # No setting may point the temporary server at a real database.
  # It runs beside the real server, so it must not reserve that server's memory or use its files and ports.
  options=$(local_options | tr ' ' '\n' | grep -vE '^-(D|Xms|Xlog|agentlib|javaagent|XX:(.AlwaysPreTouch|InitialRAM|StartFlightRecording))')
  server_path=$(class_path $SERVER) cli_path=$(class_path cli)
  : >"$scratch/out"
  (
    unset $(env | sed -n 's/^\(SIGNALBOX_[A-Za-z0-9_]*\)=.*/\1/p')
    exec "$java" $server_flags $options -XX:AOTMode=record "-XX:AOTConfiguration=$scratch/server.aotconf" \
      -Dsignalbox.warm-up.enabled=true -Dsignalbox.warm-up.time-limit=30s \
      -cp "$server_path" io.signalbox.boot.Main --port 0 --data "$scratch/data"
  ) >"$scratch/out" &
  trainee=$!
  waited=0
  until grep -q '^ready ' "$scratch/out"; do
    kill -0 $trainee 2>/dev/null && [ $((waited += 1)) -lt 1500 ] || return 1
    sleep 0.2
  done
  url=$(sed -n 's/^ready //p' "$scratch/out")
  run_step "$java" $cli_flags -XX:AOTMode=record "-XX:AOTConfiguration=$scratch/cli.aotconf" -cp "$cli_path" \
    io.signalbox.cli.Main runs --url "$url" --data "$scratch/data" || true
  kill $trainee
  wait $trainee || true
  trainee=
  run_step "$java" $cli_flags -XX:AOTMode=create "-XX:AOTConfiguration=$scratch/cli.aotconf" \
    "-XX:AOTCache=$cache_lock/cli.aot" -cp "$cli_path" \
    && run_step "$java" $server_flags $options -XX:AOTMode=create "-XX:AOTConfiguration=$scratch/server.aotconf" \
      "-XX:AOTCache=$cache_lock/server.aot" -cp "$server_path"
}

end_training() { # Ends every process of the training and deletes its folder.
  for process in $step $trainee; do
    kill -9 "$process" 2>/dev/null && wait "$process" 2>/dev/null || true
  done
  [ -n "$scratch" ] || return 0
  # The embedded database outlives a killed server. Its programs all name the training folder in their arguments.
  waited=0
  while users=$(processes_using "$scratch/") && [ -n "$users" ] && [ $((waited += 1)) -lt 100 ]; do
    for folder in "$scratch/data" "$scratch/data/warm-up-1"; do
      postmaster=$(head -n 1 "$folder/pg/data/postmaster.pid" 2>/dev/null || true)
      case " $users" in *" $postmaster "*) kill -QUIT "$postmaster" 2>/dev/null || true ;; esac
    done
    sleep 0.1
  done
  rm -rf "$scratch"
}

# shellcheck disable=SC2062 # The pattern comes from standard input, so that grep does not find itself.
processes_using() { # FOLDER: prints the ids of processes that name it on their command line, each followed by a space
  if [ "$system" = Linux ]; then
    printf '%s\n' "$1" | grep -alsF -f - /proc/[0-9]*/cmdline | cut -d / -f 3 | tr '\n' ' '
  else
    ps axww -o pid= -o args= | FOLDER=$1 LC_ALL=C awk 'index($0, ENVIRON["FOLDER"]) { printf "%s ", $1 }'
  fi
}
