#!/bin/sh
# Builds artifacts/raft: the program as one native file for this kind of machine. ./raft publish and the Dockerfile run it.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
cd "$here/../.."

fail() { printf 'raft: %s\n' "$*" >&2; exit 3; }

[ "$(uname -s)" = Linux ] || fail 'the native program is for Linux. On this system use the JIT build: see Raft.Host/docs/install.md'
command -v clang >/dev/null 2>&1 || command -v gcc >/dev/null 2>&1 ||
    fail 'the native build needs a linker: install clang or gcc'

# A new folder each time: a compiler that has nothing to do prints no warnings.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP
echo 'raft: building artifacts/raft, which takes about 5 minutes on two cores' >&2
system=$(dotnet msbuild Raft.Host -getProperty:NETCoreSdkPortableRuntimeIdentifier)
dotnet publish Raft.Host -c Release -r "$system" -p:Native=true -p:RunAnalyzers=false -tl:off -v q \
    --artifacts-path "$work" --output "$work/out" >"$work/log" 2>&1 ||
    { grep -v 'warning IL' "$work/log" >&2; fail 'the native program does not build'; }

grep -v -e '^#' -e '^$' "$here/warnings.txt" | sed 's/^/: /' >"$work/known"
if grep 'warning IL' "$work/log" | grep -v -F -f "$work/known" >&2; then
    fail 'this code may fail in the native program: change it, or explain its warning in Raft.Host/Native/warnings.txt'
fi

mkdir -p artifacts
mv -f "$work/out/Raft.Host" artifacts/raft
mv -f "$work/out/Raft.Host.dbg" artifacts/Raft.Host.dbg
mv -f "$work/out/LICENSE" "$work/out/THIRD-PARTY-NOTICES.txt" artifacts/
echo artifacts/raft
