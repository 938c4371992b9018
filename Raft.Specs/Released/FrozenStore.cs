using System.Text;
using System.Text.Json;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>
/// Writes the frozen files of the store: the data of a node in memory, of one on the disk and of a restored one,
/// of a killed cluster, a backup and a recording. If a release has a new kind of record, write one here first.
/// </summary>
internal sealed class FrozenStore(ProcessCluster cluster)
{
    /// <summary>The folder of the node that was restored from the backup.</summary>
    public const string Restored = "restored";

    /// <summary>The folder of three nodes after <c>kill -9</c>.</summary>
    public const string Killed = "killed";

    private const int RecordedFrames = 10;

    /// <param name="program">The Raft.Host.dll that writes them.</param>
    /// <param name="folder">Their folder.</param>
    public static async Task Write(string program, string folder)
    {
        await WithNode(program, "", folder, async node =>
        {
            await node.Fill();
            await node.Backup(program, Path.Combine(folder, "backup.raft"));
            // The image of a larger state is in a file of its own.
            await node.Send("PUT", "/v1/kv/large", new string('0', 300_000));
            await node.Send("POST", "/v1/snapshot");
            await node.Send("DELETE", "/v1/kv/large");
            await node.WriteToTheLog();
            await node.Record(Path.Combine(folder, "recording.jsonl"));
        });
        await WithNode(program, "raft.state-memory = 1KiB", Path.Combine(folder, "disk"), async node =>
        {
            await node.Fill();
            await node.Send("PUT", "/v1/kv/changed", "later");
            await node.Send("POST", "/v1/snapshot");
            await node.WriteToTheLog();
        });
        await WithNode(program, "", Path.Combine(folder, Restored), async node =>
        {
            await node.Send("PUT", "/v1/kv/after-the-restore", "in the snapshot");
            await node.Send("POST", "/v1/snapshot");
            await node.WriteToTheLog();
        }, backup: Path.Combine(folder, "backup.raft"));
        await WriteKilled(program, Path.Combine(folder, Killed));
    }

    /// <summary>Prepares the only node of a cluster.</summary>
    public static ProcessCluster PrepareNode(string setting = "") => Prepare(1, setting);

    /// <summary>Prepares a cluster with the default id, which frozen data has.</summary>
    public static ProcessCluster Prepare(int size, string setting = ProcessCluster.PatientElections)
    {
        var cluster = ProcessCluster.Prepare(size);
        var members = Enumerable.Range(1, size).Select(n => $"raft.members.node-{n} = \"{cluster.PeerAddressOf(n)}\"");
        File.WriteAllLines(Path.Combine(cluster.Folder, "members.conf"), [.. members, setting]);
        return cluster;
    }

    /// <summary>Runs a node, and then keeps its data and a list of its keys.</summary>
    private static async Task WithNode(
        string program, string setting, string folder, Func<FrozenStore, Task> write, string? backup = null)
    {
        await using var cluster = PrepareNode(setting);
        if (backup is not null)
            await ProductBuild.Run(program, "restore", backup, "--config", cluster.ConfigOf(1), "--data", cluster.Data);
        cluster.StartProgram(1, program);
        await cluster.Leader();
        var node = new FrozenStore(cluster);
        await write(node);
        var keys = await node.Send("GET", "/v1/kv?limit=100");
        cluster[1].CloseInput();
        Assert.Equal(0, await cluster[1].Exit(ProcessCluster.MaxWait));
        Folders.Copy(Path.Combine(cluster.Data, "node-1"), folder);
        File.WriteAllText(Path.Combine(folder, "keys.json"), keys.GetRawText());
    }

    private static async Task WriteKilled(string program, string folder)
    {
        await using var cluster = Prepare(3);
        foreach (var member in MixedCluster.Members)
            cluster.StartProgram(member, program);
        await cluster.Leader();
        var node = new FrozenStore(cluster);
        await node.Send("PUT", "/v1/kv/first", "in the snapshot");
        await node.Send("POST", "/v1/snapshot");
        await node.Send("PUT", "/v1/kv/last", "in the log");
        var keys = await node.Send("GET", "/v1/kv?limit=100");
        await Task.WhenAll(MixedCluster.Members.Select(member => cluster[member].Kill()));
        Folders.Copy(cluster.Data, folder);
        File.WriteAllText(Path.Combine(folder, "keys.json"), keys.GetRawText());
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private async Task Fill()
    {
        for (var i = 0; i < 30; i++)
            await Send("PUT", $"/v1/kv/key-{i}", $"value {i}");
        await Send("PUT", "/v1/kv/gr%C3%B6%C3%9Fe", "ä Ω 集群");
        await Send("DELETE", "/v1/kv/key-7");
        var session = (await Send("POST", "/v1/sessions")).GetProperty("session").ToString();
        await Send("PUT", "/v1/kv/once", "one", ("X-Raft-Session", session), ("X-Raft-Sequence", "1"));
        await Send("PUT", "/v1/quotas", """{"prefix":"q/","bytes":1000}""");
        await Send("POST", "/v1/txn", """
            {"if":[{"key":"key-1","version":1}],"then":[{"put":"both-1","value":"1"},{"put":"both-2","value":"1"}]}
            """);
        await Send("PUT", "/v1/kv/ends?ttl=20h", "later");
        var lease = (await Send("POST", "/v3/lease/grant", """{"TTL":"30000000"}""")).GetProperty("ID");
        await Send("POST", "/v3/kv/put", $$"""{"key":"{{Base64("key")}}","value":"dmFsdWU=","lease":"{{lease}}"}""");
        await Send("POST", "/v3/auth/role/add", """{"name":"letters"}""");
        await Send("POST", "/v3/auth/role/grant", """
            {"name":"letters","perm":{"permType":"READWRITE","key":"YQ==","range_end":"Yg=="}}
            """);
        await Send("POST", "/v3/auth/user/add", """{"name":"ana","password":"correct horse battery"}""");
        await Send("POST", "/v3/auth/user/grant", """{"user":"ana","role":"letters"}""");
        await WriteLevel4(1);
        await cluster.Until("the node has published its URL for clients", async () =>
            (await Send("GET", "/v1/log?from=1&count=100")).GetRawText()
                .Contains("clients reach node-1", StringComparison.Ordinal));
        await Send("POST", "/v1/snapshot");
    }

    /// <summary>These come after the last snapshot.</summary>
    private async Task WriteToTheLog()
    {
        await Send("PUT", "/v1/kv/key-3", "again");
        await Send("DELETE", "/v1/kv/key-4");
        await Send("POST", "/v1/txn", """
            {"then":[{"deletePrefix":"key-2"},{"put":"both-1","value":"2","ttl":"20h"}]}
            """);
        await WriteLevel4(2);
    }

    /// <summary>A lease with a negative id, a transaction with a sorted read, and a user for a certificate.</summary>
    private async Task WriteLevel4(int number)
    {
        await Send("POST", "/v3/lease/grant", $$"""{"ID":"-{{number}}","TTL":"30000000"}""");
        await Send("POST", "/v3/kv/txn", $$$"""
            {"success":[
              {"request_range":{"key":"YQ==","range_end":"eg==","sort_order":"DESCEND","sort_target":"MOD","limit":2}},
              {"request_put":{"key":"{{{Base64($"negative-{number}")}}}","value":"dmFsdWU=","lease":"-{{{number}}}"}}]}
            """);
        await Send(
            "POST", "/v3/auth/user/add", $$$"""{"name":"certified-{{{number}}}","options":{"no_password":true}}""");
    }

    private Task Backup(string program, string file) =>
        ProductBuild.Run(program, "backup", file, "--nodes", cluster.Nodes);

    /// <summary>Some frames of the node, as its page saves them.</summary>
    private async Task Record(string file)
    {
        using var http = new HttpClient();
        using var late = new CancellationTokenSource(ProcessCluster.MaxWait);
        using var events = new StreamReader(
            await http.GetStreamAsync(new Uri(cluster.AddressOf(1), "/v1/events"), late.Token));
        List<string> lines = ["""{"raftRecording":1,"nodes":["node-1"]}"""];
        while (lines.Count <= RecordedFrames)
        {
            var line = await events.ReadLineAsync(late.Token) ?? throw new EndOfStreamException();
            if (line.Split(' ', 2) is not ["data:", var frame])
                continue;
            lines.Add($$"""{"t":{{JsonElement.Parse(frame).GetProperty("at")}},"node":"node-1","frame":{{frame}}}""");
            await Send("PUT", "/v1/kv/ana", $"{lines.Count}");
        }

        await File.WriteAllLinesAsync(file, lines);
    }

    private async Task<JsonElement> Send(
        string method, string path, string body = "", params (string Name, string Value)[] headers)
    {
        var (status, answer) = await cluster.Send(1, new HttpMethod(method), path, body, headers);
        Assert.True(status is 200 or 201, $"{method} {path}: {status} {answer}");
        return answer;
    }
}
