#!/bin/sh
# freeze.sh VERSION: builds a release from the history and makes its frozen files: examples of its formats, lists of its API,
# the data of a node in memory and of one on the disk, a backup, a recording, its samples and their data, and logs with their
# results. Run it once for each release, and never change the files afterwards. If the release has a new kind of record,
# write one here first. The archive of the log is left out: it is only a cache.
set -eu
version=$1
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
folder=$here/$version
http=${RAFT_HTTP_PORT:-21881} peers=${RAFT_PEER_PORT:-21882}
export RAFT_NODES="http://127.0.0.1:$http" RAFT_COMMAND=raft
work=$(mktemp -d)
trap 'kill ${node:-} 2>/dev/null || :; rm -rf "$work"' EXIT
built=${RAFT_RELEASED:-${XDG_DATA_HOME:-$HOME/.local/share}/raft-akka/released}/$version
[ -f "$built/out/Raft.Host.dll" ] || sh "$here/build.sh" "$here/../.." "$version" "$built"
mkdir -p "$folder"
find "$built/Raft.Specs" \( -path '*/Protocol/golden.txt' -o -path '*/Protocol/plain.txt' -o -path '*/Docs/*.api.txt' \) \
    -not -path '*/bin/*' -exec cp {} "$folder/" \;

# send METHOD PATH BODY [OPTION…]
send() {
    method=$1 path=$2 body=$3
    shift 3
    printf %s "$body" | curl -sS --fail-with-body -X "$method" --data-binary @- "$@" "$RAFT_NODES$path"
}

# start FOLDER SETTING: a node with its data in FOLDER
start() {
    cat >"$work/node.conf" <<CONF
raft.node = "node-1"
raft.members.node-1 = "127.0.0.1:$peers"
raft.host.http.port = $http
$2
CONF
    dotnet "$built/out/Raft.Host.dll" node --config "$work/node.conf" --data "$work/data" >"$work/log" 2>&1 &
    node=$!
    until curl -sf "$RAFT_NODES/health/ready" >/dev/null; do
        kill -0 $node
        sleep 0.2
    done
    mkdir -p "$1"
}

# finish FOLDER: ends the node, and keeps its data and a list of its keys
finish() {
    send GET '/v1/kv?limit=100' '' >"$1/keys.json"
    kill $node
    wait $node || :
    rm -f "$work"/data/node-1/*.lock "$work"/data/node-1/*.pid
    cp -R "$work/data/node-1/." "$1/"
    rm -rf "$work/data"
}

# write_level_4 NUMBER: a lease with a negative id, a transaction with a sorted read, and a user for a certificate
write_level_4() {
    send POST /v3/lease/grant "{\"ID\":\"-$1\",\"TTL\":\"30000000\"}" >/dev/null
    sorted='{"request_range":{"key":"YQ==","range_end":"eg==","sort_order":"DESCEND","sort_target":"MOD","limit":2}}'
    put="{\"request_put\":{\"key\":\"$(printf %s "negative-$1" | base64)\",\"value\":\"dmFsdWU=\",\"lease\":\"-$1\"}}"
    send POST /v3/kv/txn "{\"success\":[$sorted,$put]}" >/dev/null
    send POST /v3/auth/user/add "{\"name\":\"certified-$1\",\"options\":{\"no_password\":true}}" >/dev/null
}

write() {
    i=0
    while [ $i -lt 30 ]; do
        send PUT "/v1/kv/key-$i" "value $i" >/dev/null
        i=$((i + 1))
    done
    send PUT '/v1/kv/gr%C3%B6%C3%9Fe' 'ä Ω 集群' >/dev/null
    send DELETE /v1/kv/key-7 '' >/dev/null
    session=$(send POST /v1/sessions '' | tr -dc 0-9)
    send PUT /v1/kv/once one -H "X-Raft-Session: $session" -H 'X-Raft-Sequence: 1' >/dev/null
    send PUT /v1/quotas '{"prefix":"q/","bytes":1000}' >/dev/null
    # A transaction, a key that ends, and a key with a lease (a2V5 is "key", and dmFsdWU= is "value").
    send POST /v1/txn '{"if":[{"key":"key-1","version":1}],"then":[{"put":"both-1","value":"1"},{"put":"both-2","value":"1"}]}' >/dev/null
    send PUT '/v1/kv/ends?ttl=20h' later >/dev/null
    lease=$(send POST /v3/lease/grant '{"TTL":"30000000"}' | sed 's/.*"ID": *"\([0-9]*\)".*/\1/')
    send POST /v3/kv/put "{\"key\":\"a2V5\",\"value\":\"dmFsdWU=\",\"lease\":\"$lease\"}" >/dev/null
    # A role (YQ== is "a", and Yg== is "b"), and a user with a password.
    send POST /v3/auth/role/add '{"name":"letters"}' >/dev/null
    send POST /v3/auth/role/grant '{"name":"letters","perm":{"permType":"READWRITE","key":"YQ==","range_end":"Yg=="}}' >/dev/null
    send POST /v3/auth/user/add '{"name":"ana","password":"correct horse battery"}' >/dev/null
    send POST /v3/auth/user/grant '{"user":"ana","role":"letters"}' >/dev/null
    write_level_4 1
    # The node publishes its URL for clients within a second.
    sleep 2
    send POST /v1/snapshot '' >/dev/null
}

# These are in the journal, and not in the last snapshot.
write_more() {
    send PUT /v1/kv/key-3 again >/dev/null
    send DELETE /v1/kv/key-4 '' >/dev/null
    send POST /v1/txn '{"then":[{"deletePrefix":"key-2"},{"put":"both-1","value":"2","ttl":"20h"}]}' >/dev/null
    write_level_4 2
}

start "$folder" ''
write
dotnet "$built/out/Raft.Host.dll" backup "$folder/backup.raft"
# The image of a larger state is in a file of its own.
send PUT /v1/kv/large "$(printf '%0300000d' 0)" >/dev/null
send POST /v1/snapshot '' >/dev/null
send DELETE /v1/kv/large '' >/dev/null
write_more
finish "$folder"

start "$folder/disk" 'raft.state-memory = 1KiB'
write
send PUT /v1/kv/changed later >/dev/null
send POST /v1/snapshot '' >/dev/null
write_more
finish "$folder/disk"

# The recording has some seconds of a node, as its page saves them.
start "$folder" ''
(sleep 1; send PUT /v1/kv/ana 4 >/dev/null) &
curl -sN -m 3 "$RAFT_NODES/v1/events" >"$work/events" || :
echo '{"raftRecording":1,"nodes":["node-1"]}' >"$folder/recording.jsonl"
sed -n 's/^data: \(.*"at":\([0-9]*\).*\)$/{"t":\2,"node":"node-1","frame":\1}/p' "$work/events" >>"$folder/recording.jsonl"
kill $node
wait $node || :

# The samples are compiled with the library of the release, as a user does it, and run once.
for sample in "$built"/Raft.Specs/Embedding/*.cs; do
    ! grep -q '^namespace Shop;' "$sample" || grep -q 'using Xunit\|\[Fact\]' "$sample" || cp "$sample" "$folder/$(basename "$sample").txt"
done
cp "$here/0.1.0-dev.1/Program.cs.txt" "$folder/"            # runs them
mkdir "$work/shop"
cat >"$work/shop/Shop.csproj" <<XML
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net10.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <UseAppHost>false</UseAppHost>
    <SatelliteResourceLanguages>en</SatelliteResourceLanguages>
  </PropertyGroup>
  <ItemGroup>
    <FrameworkReference Include="Microsoft.AspNetCore.App" />
    <Reference Include="$built/out/*.dll" Exclude="$built/out/Raft.Host.dll" />
    <None Include="$built/out/runtimes/linux-x64/native/*" CopyToOutputDirectory="Always" Link="%(Filename)%(Extension)" />
  </ItemGroup>
</Project>
XML
for sample in "$folder"/*.cs.txt; do
    # The library does not bring this package.
    grep -q "^using Akka.Cluster.Hosting" "$sample" || cp "$sample" "$work/shop/$(basename "$sample" .txt)"
done
dotnet build "$work/shop" -v q --nologo -nodeReuse:false -o "$work/shop/out"
rm -rf "$folder/embedded"
mkdir "$folder/embedded"
cat >"$work/shop.conf" <<CONF
raft {
  node = "node-1"
  members { node-1 = "127.0.0.1:$peers" }
  journal.connection-string = "Data Source=$folder/embedded/journal.db"
  snapshots.connection-string = "Data Source=$folder/embedded/snapshots.db"
}
CONF
dotnet "$work/shop/out/Shop.dll" "$work/shop.conf"
rm -f "$folder"/embedded/*.lock "$folder"/embedded/*.pid

# A random log for each feature level that the release has brought, and a journal for persistent actors.
RAFT_FREEZE=$version "$here/../../raft" test FrozenLogSpecs
RAFT_FREEZE=$version "$here/../../raft" test FrozenJournalSpecs
