using System.Text.Json.Nodes;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Networks;

/// <summary>A secured cluster with the files of <c>raft init</c>, on machines that know each other by name.</summary>
public sealed class NamedClusterSpecs
{
    private const string Curl =
        "curl -fsS -m 40 --cacert c/certificates/ca.pem -H \"Authorization: Bearer $(cat c/admin.token)\"";

    // Real nodes need time to start and to connect.
    private const string Patiently = "--retry 60 --retry-delay 1 --retry-max-time 60 --retry-all-errors";

    // db2 also has addresses that nobody responds at, and db3 has only IPv6.
    private const string Others = "10.9.0.72 db2.test\n10.9.0.2 db2.test\n10.9.0.82 db2.test\nfd09::3 db3.test";

    [LanFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task It_forms_keeps_its_leader_on_slow_links_and_follows_a_changed_address()
    {
        await using var lan = new Lan();
        await lan.Connect(3);
        SetFirstAddress(lan, "10.9.0.1");
        await CliRun.Run(
            "init", "--nodes", "db1.test.,DB2.Test,db3.test", "--with-certificates", "--out", $"{lan.Folder}/c");
        var nodes = Enumerable.Range(1, 3).Select(i => lan.Start(
            i, "node", "--config", $"{lan.Folder}/c/machines/node-{i}/node-{i}.conf", "--data", lan.Folder)).ToList();

        await lan.Run(0, $"{Curl} {Patiently} -X POST https://db1.test:8001/v1/bootstrap");
        await WriteThroughEach(lan);
        Assert.Contains("peers on db1.test.:9001 (bound to [::]:9001)", nodes[0].Output, StringComparison.Ordinal);
        foreach (var (machine, host) in new[] { (0, "db1.test."), (3, "db2.test") })
            await lan.Run(machine, $"{TestedProgram.Quoted} get k --nodes https://{host}:8001 --timeout 60s "
                + "--ca c/certificates/ca.pem --token-file c/read.token");

        await WriteOverSlowLinks(lan);

        await lan.Run(1, "ip addr del 10.9.0.1/24 dev eth0; ip addr add 10.9.0.11/24 dev eth0");
        SetFirstAddress(lan, "10.9.0.11");
        await WriteThroughEach(lan);
    }

    /// <summary>On its own machine the name is a loopback address, as Debian installs it.</summary>
    private static void SetFirstAddress(Lan lan, string address)
    {
        for (var i = 0; i <= 3; i++)
            lan.SetHosts(i, $"{(i == 1 ? "127.0.1.1" : address)} db1.test db1.test.\n"
                + (i == 0 ? "10.9.0.2 db2.test\nfd09::3 db3.test" : Others));
    }

    private static Task<string> WriteThroughEach(Lan lan) =>
        lan.Run(0, $"for i in 1 2 3; do {Curl} {Patiently} -X PUT -d v https://db$i.test:8001/v1/kv/k; done");

    /// <summary>The value takes 8 s: longer than an election timeout, and than a connection may be silent.</summary>
    private static async Task WriteOverSlowLinks(Lan lan)
    {
        var before = await Status();
        var leader = $"{before["leader"]}"[^1];
        var followers = $"for i in {string.Join(' ', "123".Except([leader]))}";
        File.WriteAllText($"{lan.Folder}/large", new string('x', 1_000_000));

        await lan.Run(0, $"""
            {followers}; do tc qdisc add dev v$i root tbf rate 1mbit burst 16k latency 200ms; done
            {Curl} -T large https://db{leader}.test:8001/v1/kv/large?timeout=30s
            {followers}; do tc qdisc del dev v$i root; done
            """);

        Assert.Equal($"{before["term"]}", $"{(await Status())["term"]}");

        async Task<JsonNode> Status() => JsonNode.Parse(await lan.Run(0, $"{Curl} https://db3.test:8001/v1/status"))!;
    }
}
