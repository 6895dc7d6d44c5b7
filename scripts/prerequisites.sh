# shellcheck shell=sh
# Names all the programs that a source checkout lacks, before anything is downloaded or built.
# The launcher sources this file, and ShellCheck checks it as a part of the launcher.

also_needed='' # A command lists here the programs that it needs after the build.

has() { command -v "$1" >/dev/null 2>&1; } # PROGRAM

# shellcheck disable=SC2030 # Downloads are off only in the subshell.
has_java() { (export SIGNALBOX_DOWNLOADS=off && find_java) 2>/dev/null; }

has_maven() { # Succeeds if Maven is installed, or if mvnw has already fetched it.
  find_maven
  [ "$mvn" = "$home/mvnw" ] || return 0
  fetched=$(sed -n 's,^distributionUrl=.*/\(.*\)-bin\.tar\.gz.*,\1,p' "$home/.mvn/wrapper/maven-wrapper.properties")
  [ -x "${MAVEN_USER_HOME:-${HOME:-}/.m2}/wrapper/dists/$fetched/bin/mvn" ]
}

has_certificates() {
  [ "$system" = Linux ] && [ -z "${SSL_CERT_FILE:-}${CURL_CA_BUNDLE:-}" ] || return 0
  authorities=${SSL_CERT_DIR:-/etc/ssl/certs}
  [ -n "$(ls "${authorities%%:*}" 2>/dev/null)" ]
}

find_manager() { # Sets $manager to the system's package manager, or to nothing.
  for manager in apt-get dnf microdnf yum zypper apk brew ''; do
    [ -z "$manager" ] || ! has "$manager" || break
  done
}

package_of() { # PROGRAM
  case $manager:$1 in
    apk:setpriv) echo setpriv ;;
    apk:setsid | apk:prlimit) echo util-linux-misc ;;
    *:setpriv | *:setsid | *:prlimit) echo util-linux ;;
    brew:tar | brew:sed) echo "gnu-$1" ;;
    *:find | *:xargs) echo findutils ;;
    *:awk) echo gawk ;;
    *) echo "$1" ;;
  esac
}

lacks() { # PROGRAM [DESCRIPTION]: adds it to $lacking, and its package to $packages
  lacking="${lacking:+$lacking, }${2:-$1}"
  provider=$(package_of "$1")
  case "$packages " in *" $provider "*) ;; *) packages="$packages $provider" ;; esac
}

install_advice() {
  sudo='' advice='Install them with:'
  if [ "$manager" != brew ] && [ "$(id -u)" != 0 ]; then
    if has sudo; then sudo='sudo '; else advice='Install them as root with:'; fi
  fi
  case $manager in
    '') echo "Install these packages:$packages" ;;
    apt-get) echo "$advice ${sudo}apt-get update && ${sudo}apt-get install -y$packages" ;;
    apk) echo "$advice ${sudo}apk add$packages" ;;
    brew) echo "$advice brew install$packages" ;;
    *) echo "$advice $sudo$manager install -y$packages" ;;
  esac
}

# shellcheck disable=SC2031 # The subshell in has_java is unrelated.
need_programs() {
  lacking='' packages='' origins='' unpackers=''
  find_manager
  # Node.js is left out, because everything except the console works without it.
  [ "${SIGNALBOX_DOWNLOADS:-}" = off ] || has_java || origins=" ${SIGNALBOX_DOWNLOADS:-https:}"
  has_maven || origins="$origins ${MVNW_REPOURL:-https:}"
  if [ -n "$origins" ]; then
    has curl || has wget || lacks curl 'curl or wget'
    case $origins in *' https:'*) has_certificates || lacks ca-certificates 'CA certificates' ;; esac
    unpackers='tar gzip'
  fi
  for needed in $unpackers awk find grep sed $also_needed; do
    has "$needed" || lacks "$needed"
  done
  [ -z "$lacking" ] || fail "This command needs programs that are not installed: $lacking." "$(install_advice)"
}
