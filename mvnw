#!/bin/sh
# Runs Maven without an installed one: fetches the version named in .mvn/wrapper/maven-wrapper.properties
# once, checks it, keeps it under ~/.m2/wrapper, and hands over. MVNW_REPOURL names a mirror of Maven Central.
# shellcheck disable=SC2015 # in every A && B || C here, C ends the script
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
settings=$here/.mvn/wrapper/maven-wrapper.properties

fail() {
  printf 'mvnw: %s\n' "$1" >&2
  exit 1
}

setting() {
  sed -n "s|^$1=||p" "$settings" | tr -d '\r'
}

fetch() { # URL FILE
  if command -v curl >/dev/null 2>&1; then
    curl -fsSL --retry 3 --connect-timeout 30 --speed-limit 1000 --speed-time 60 -o "$2" "$1"
  elif command -v wget >/dev/null 2>&1; then
    wget -q -T 60 -t 3 -O "$2" "$1"
  else
    fail "needs curl or wget to fetch Maven; install one, or install Maven itself"
  fi
}

checksum() { # FILE
  if command -v sha512sum >/dev/null 2>&1; then
    sha512sum "$1" | cut -d ' ' -f 1
  elif command -v shasum >/dev/null 2>&1; then
    shasum -a 512 "$1" | cut -d ' ' -f 1
  else
    fail "needs sha512sum or shasum to check what it fetched"
  fi
}

url=$(setting distributionUrl)
wanted=$(setting distributionSha512Sum)
[ -n "$url" ] && [ -n "$wanted" ] || fail "$settings must set distributionUrl and distributionSha512Sum"
if [ -n "${MVNW_REPOURL:-}" ]; then
  url=${MVNW_REPOURL%/}/${url#*/maven2/}
fi
archive=${url##*/}
name=${archive%-bin.tar.gz}
store=${MAVEN_USER_HOME:-${HOME:?HOME is not set}/.m2}/wrapper/dists/$name

if [ ! -x "$store/bin/mvn" ]; then
  mkdir -p "${store%/*}"
  work=$(mktemp -d "${store%/*}/fetch.XXXXXX")
  trap 'rm -rf "$work"' EXIT INT TERM
  printf 'mvnw: fetching %s\n' "$url" >&2
  fetch "$url" "$work/$archive" || fail "cannot fetch $url; set MVNW_REPOURL to a mirror, or install Maven"
  [ "$(checksum "$work/$archive")" = "$wanted" ] || fail "$archive is not what was expected (SHA-512 differs); not used"
  tar -xzf "$work/$archive" -C "$work" || fail "cannot unpack $archive"
  # somebody else may have been faster, with the same content
  mv "$work/$name" "$store" 2>/dev/null || [ -x "$store/bin/mvn" ] || fail "cannot put Maven into $store"
  rm -rf "$work"
  trap - EXIT INT TERM
fi

exec "$store/bin/mvn" "$@"
