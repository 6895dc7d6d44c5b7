# shellcheck shell=sh
# Starts the tests, the packaging and the benchmarks of a source checkout.
# The launcher sources this file, and ShellCheck checks it as a part of the launcher.

needs_sources() { # COMMAND
  [ -z "$packaged" ] || fail "\`$1\` needs the source code, but this is a distribution." "Run it in a clone of the repository."
}

run_tests() {
  also_needed='xargs'
  [ "$system" != Linux ] || also_needed='xargs setpriv setsid prlimit'
  need_programs
  find_java
  find_maven
  need_node
  export PATH="$build_path" SIGNALBOX_MVN="$mvn"
  case ${1:-} in
    --release) check=release_check ;;
    --compatibility) check=compatibility ;;
    *) exec "$home/e2e/run-tests" "$@" ;;
  esac
  need_python "$1"
  shift
  exec python3 "$home/e2e/release/$check.py" "$@"
}

need_python() { # PURPOSE
  python3 -c 'import sys; sys.exit(sys.version_info < (3, 15))' 2>/dev/null || fail "$1 needs Python." "Install Python 3.15 or newer."
}

package() {
  need_programs
  find_java
  need_node
  PATH=$build_path HOST_PLATFORM=$(host_platform) exec "$home/deploy/distribution/package" "$@"
}

bench() {
  find_maven
  # shellcheck disable=SC2086
  need_build $PROGRAMS bench
  # These benchmarks measure no time, so they do not wait for the startup cache.
  [ "${1:-}" = knowledge ] || [ "${1:-}" = costs ] || [ "${1:-}" = conversations ] || need_cache
  if [ "${1:-}" = console ]; then
    shift
    find_node || fail "The console benchmark needs Node.js." "Install Node.js 26 or newer."
    PATH=$build_path
    exec node "$home/http-api/console/journeys/measure.mjs" "$@"
  fi
  if [ "${1:-}" = frameworks ] || [ "${1:-}" = tasks ]; then
    if [ "$1" = tasks ]; then script=waiting_tasks; else script=main; fi
    need_python "The $1 benchmark"
    shift
    exec python3 -u "$home/bench/frameworks/$script.py" "$@"
  fi
  # The server's class path comes first, because Java uses a startup cache only if the class path starts as it did in training.
  # shellcheck disable=SC2086
  exec "$java" $common_flags -XX:+UseSerialGC -Xmx512m -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8 \
    "-Dsignalbox.home=$home" "-Dsignalbox.launcher=$home/signalbox" "-Dsignalbox.mvn=$mvn" "-Dsignalbox.cache=$server_cache" "-Dsignalbox.flags=$compiler $mitigation" \
    "-Dsignalbox.heap=$collector -Xms512m -Xmx2g" "-Djava.net.preferIPv4Stack=true" \
    -cp "$(class_path $SERVER)$(class_path bench)" io.signalbox.bench.Main "$@"
}
