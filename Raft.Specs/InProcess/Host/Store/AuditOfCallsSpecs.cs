using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Host.Etcd.Protocol;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>The audit log has the true outcome and the keys of a request of each protocol.</summary>
public sealed class AuditOfCallsSpecs : ServiceFixture
{
    [Fact]
    public async Task Each_call_has_its_outcome_and_its_keys()
    {
        await Grpc("Put", new PutRequest { Key = Bytes("a/1"), Value = Bytes("secret") });
        await Grpc("Put", new PutRequest { Key = ByteString.CopyFrom((byte)'b', 0xFF), PrevKv = true });
        await Grpc("Range", new RangeRequest { Key = Bytes("a/1") });
        await Grpc("Range", new RangeRequest { Key = Bytes("b/1") });
        await Grpc("DeleteRange", new DeleteRangeRequest { Key = Bytes("a/3"), RangeEnd = Bytes("a/9") });
        await Grpc("Snapshot", new SnapshotRequest());
        await Grpc("Watch", new WatchRequest { CreateRequest = new() { Key = Bytes("b/1") } });
        await Client.Grpc("LeaseKeepAlive", [], "a-wrong-0123456789");
        await Grpc("LeaseRevoke", new LeaseRevokeRequest { ID = 31 });
        await Client.Json("Unlock", """{"key":"YS8y"}""", Ana);
        await Client.Json("Authenticate", """{"name":"ana"}""");
        await Client.Http(
            "POST", "/v1/txn", """{"if":[{"key":"a/0","exists":false}],"then":[{"delete":"a/1"}]}""", Ana);
        Node.Store.Always = new CommandAnswer.Unknown("no answer");
        await Grpc("Put", new PutRequest { Key = Bytes("a/1") });
        Node.Store.Always = new CommandAnswer.NotCommitted("no leader");
        await Grpc("Put", new PutRequest { Key = Bytes("a/1") });

        // A line is written after its response, so the next call on another connection can overtake it.
        Assert.Equivalent(
            (string[])
            [
                "ana Put done: put a/1 |", @"ana Put denied: put b\xff | read b\xff", "ana Range denied:  | read b/1",
                "ana DeleteRange done: delete a/3…a/9 |", "ana Snapshot denied:  |", "ana Watch denied:  | watch b/1",
                " LeaseKeepAlive denied:  |", "ana LeaseRevoke refused: revoke lease 1f |",
                "ana unlock done: delete a/2 |", " authenticate denied: authenticate ana |",
                "ana txn done: delete a/1 | compare a/0", "ana Put unknown: put a/1 |",
                "ana Put notCommitted: put a/1 |",
            ],
            (await Audit()).Select(line =>
                $"{line.Who} {line.Path!.Split('/')[^1]} {line.Outcome}: {line.Change} | {line.Read}".TrimEnd()),
            strict: true);
    }

    [Fact]
    public async Task A_line_has_a_limited_size_and_says_what_it_leaves_out()
    {
        var puts = Enumerable.Range(0, 128).Select(
            n => new RequestOp { RequestPut = new PutRequest { Key = Bytes($"a/{n:000}{new string('k', 9995)}") } });

        await Grpc("Txn", new TxnRequest { Success = { puts } });

        var change = Assert.Single(await Audit()).Change!;
        Assert.InRange(change.Length, 2048, 2500);
        Assert.EndsWith("kk (10000 bytes), and 120 more", change, StringComparison.Ordinal);
    }

    private async Task Grpc(string method, IMessage request) => await Client.Grpc(method, request.ToByteArray(), Ana);
}
