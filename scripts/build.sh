# shellcheck shell=sh
# Builds the programs of a source checkout whose sources have changed.
# The launcher sources this file, and ShellCheck checks it as a part of the launcher.

NODE_AT_LEAST=26
build_path=$PATH
build_lock=$output/build.lock

# ---- Node.js and Maven ----

find_node() { # Succeeds if Node.js is installed or in the cache. Sets $build_path, the PATH of builds and tests.
  build_path=$PATH
  major=$(node --version 2>/dev/null | sed -n 's/^v\([0-9]*\).*/\1/p')
  if [ "${major:-0}" -ge $NODE_AT_LEAST ] && command -v npm >/dev/null 2>&1; then return 0; fi
  node_home=$(download node --path 2>/dev/null) && [ -x "$node_home/bin/node" ] && build_path=$node_home/bin:$PATH
}

need_node() { # Downloads Node.js if it is missing. Everything except the console works without it.
  [ -z "$packaged" ] && ! find_node && [ -z "${node_tried:-}" ] || return 0
  node_tried=yes
  say "The console needs Node.js $NODE_AT_LEAST or newer with npm, which is not installed."
  { download node >/dev/null && find_node; } || say "  Install Node.js $NODE_AT_LEAST or newer with npm, and the next start adds the console."
}

has_suitable_maven() { # Reads the version from the name of a jar, because asking Maven takes a second.
  found=$(command -v mvn 2>/dev/null) || return 1
  found=$(dirname "$(follow_links "$found")")/..
  for jar in "$found"/lib/maven-core-3.?.* "$found"/libexec/lib/maven-core-3.?.*; do
    [ ! -e "$jar" ] || return 1
  done
}

find_maven() {
  if [ -n "${SIGNALBOX_MVN:-}" ]; then
    mvn=$SIGNALBOX_MVN
  elif has_suitable_maven; then
    mvn=mvn
  elif [ -x "$home/mvnw" ]; then
    mvn=$home/mvnw
  else
    fail "Maven 3.10 is not installed, and $home/mvnw is missing." "Install Maven 3.10 or newer."
  fi
}

# ---- Locks ----

# A lock is a folder that contains the process id of its owner.
try_lock() { # LOCK
  owner=$(cat "$1/pid" 2>/dev/null || true)
  if [ -n "$owner" ] && ! kill -0 "$owner" 2>/dev/null; then rm -rf "$1"; fi
  mkdir "$1" 2>/dev/null && echo $$ >"$1/pid"
}

lock() { # LOCK
  announced=
  until try_lock "$1"; do
    [ -n "$announced" ] || say "Waiting for another build${owner:+ (process $owner)} to finish."
    announced=yes
    sleep 1
  done
}

command_line_of() { # PID
  if [ "$system" = Linux ]; then tr '\0' ' ' <"/proc/$1/cmdline"; else ps -ww -o args= -p "$1"; fi 2>/dev/null
}

# ---- Building ----

stamp_of() { printf '%s' "$output/${1##*/}.built"; } # PROGRAM

is_fresh() { # PROGRAM: succeeds if no source has changed since the program was built
  stamp=$(stamp_of "$1")
  [ -f "$stamp" ] && [ -d "$home/$1/target/classes" ] || return 1
  [ "$1" = bench ] || [ -d "$home/$1/target/lib" ] || return 1
  modules=$1
  [ "$1" != cli ] || modules="protocol cli"
  [ "$1" != "$SERVER" ] || modules="protocol runtime agents http-api $SERVER $(sed -nE 's,.*<module>((libraries|extensions)/.*)</module>,\1,p' "$home/pom.xml")"
  for module in $modules; do
    [ -z "$(find "$home/pom.xml" "$home/$module/pom.xml" "$home/$module/src/main" -newer "$stamp" | head -n 1)" ] || return 1
  done
  [ "$1" = "$SERVER" ] || return 0
  if [ -f "$home/http-api/target/console.omitted" ] && [ -w "$output" ] && find_node; then return 1; fi
  console=$home/http-api/console # The build itself writes schema.d.ts there.
  [ -z "$(find "$console"/*.* "$console/src" "$console/public" -type f ! -name schema.d.ts -newer "$stamp" 2>/dev/null | head -n 1)" ]
}

find_outdated() { # PROGRAM...: sets $outdated
  outdated=
  for program; do
    is_fresh "$program" || outdated="${outdated:+$outdated }$program"
  done
}

need_build() { # PROGRAM...
  outdated=
  [ -n "$packaged" ] || find_outdated "$@"
  [ -z "$outdated" ] || need_programs
  find_java
  [ -n "$outdated" ] || return 0
  { mkdir -p "$output" && [ -w "$output" ]; } 2>/dev/null \
    || fail "The sources are newer than the build, and $home is not writable." "Ask its owner to run \`signalbox build\`."
  lock "$build_lock"
  find_outdated "$@" # Another process may have built them in the meantime.
  [ -z "$outdated" ] || build fast "$outdated" -pl "$(printf '%s' "$outdated" | tr ' ' ,)" -am package
  rm -rf "$build_lock"
}

rebuild() { # The arguments of `build`: builds even if nothing has changed
  find_java
  mkdir -p "$output"
  lock "$build_lock"
  build "$@"
  rm -rf "$build_lock"
}

are_tests_fresh() { # Succeeds if no source has changed since all modules were built with their tests.
  # shellcheck disable=SC2086
  find_outdated $PROGRAMS bench
  stamp=$(stamp_of tests)
  [ -z "$outdated" ] && [ -f "$stamp" ] && [ -z "$(find "$home/pom.xml" -newer "$stamp")" ] || return 1
  sed -n 's,^ *<module>\(.*\)</module>$,\1,p' "$home/pom.xml" | while read -r module; do
    [ -f "$home/$module/target/test-class-path" ] || exit 1
    [ -z "$(cd "$home/$module" && find pom.xml src/main src/test/java src/test/resources -newer "$stamp" 2>/dev/null | head -n 1)" ] || exit 1
  done
}

build_tests() { # fast|checked MAVEN_ARGUMENT...: builds all modules with their tests, and runs no test
  mode=$1
  shift
  rebuild "$mode" "$PROGRAMS bench tests" -DskipTests -Ptest-class-path "$@"
}

build() { # fast|checked PROGRAMS MAVEN_ARGUMENT...: the caller holds the build lock
  mode=$1 programs=$2
  shift 2
  [ "$mode" != fast ] || set -- -Dfast "$@"
  case $programs in *tests) ;; *) set -- -Dmaven.test.skip=true "$@" ;; esac
  find_maven
  case $programs in *"$SERVER"* | *bench*) need_node ;; esac
  cancel_background_cache
  await_background_cache
  begun=$(date +%s)
  log=$output/build.log
  : >"$log"
  touch "$output/build.begun"
  rm -f "$(stamp_of linted)" # The test runner leaves this mark when a build has passed the linters and the formatter.
  for program in $programs; do rm -rf "$(stamp_of "$program")" "${home:?}/$program/target/lib"; done
  (cd "$home" && PATH=$build_path exec "$mvn" -B -ntp -T 1C "$@") >>"$log" 2>&1 &
  maven=$!
  bundler=
  trap 'kill $maven $bundler 2>/dev/null; rm -rf "$build_lock"; exit 1' INT TERM HUP
  # The console is bundled while Java compiles. If bundling fails, Maven repeats it and reports the error.
  if [ "${programs#*"$SERVER"}" != "$programs" ] && command -v flock >/dev/null 2>&1; then
    PATH=$build_path "$home/http-api/console/bundle" "$home/http-api/target" "$mode" >"$output/console.log" 2>&1 &
    bundler=$!
  fi
  code=0
  follow_build $maven || code=$?
  [ -z "$bundler" ] || wait "$bundler" || true
  trap - INT TERM HUP
  if [ $code != 0 ]; then
    progress_end
    errors=$(grep -E '^\[ERROR\]|^\[WARNING\] .*\.java' "$log" | head -n 20)
    say "${errors:-$(tail -n 20 "$log")}"
    rm -rf "$build_lock"
    fail "The build failed." "Fix the errors above. The complete output is in $log."
  fi
  progress "Built in $(($(date +%s) - begun)) s."
  progress_end
  sed -n 's/^.*\(The console is omitted.*\)/signalbox: \1/p' "$log" >&2
  # The stamps carry the start time, so a source that changed during the build triggers another build.
  for program in $programs; do touch -r "$output/build.begun" "$(stamp_of "$program")"; done
}

follow_build() { # PID: shows Maven's progress until it exits
  while kill -0 "$1" 2>/dev/null; do
    part=$(sed -n 's/^\[INFO\] Building Signalbox[ :]*\(.*\)  *0\.[^[]*\[\(.*\)\]$/\2 \1/p' "$log" | tail -n 1)
    progress "Building ${part:-...} ($(($(date +%s) - begun)) s)"
    sleep 1
  done
  wait "$1"
}

shown=
progress() { # TEXT: updates one line on a terminal; otherwise prints a line whenever more than the time has changed
  if [ -t 2 ]; then
    printf '\r\033[K%s' "$1" >&2
  elif [ "${1%% (*}" != "$shown" ]; then
    shown=${1%% (*}
    say "$1"
  fi
}
progress_end() { [ ! -t 2 ] || printf '\n' >&2; }
