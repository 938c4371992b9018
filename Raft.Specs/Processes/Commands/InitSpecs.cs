using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Commands;

/// <summary>Starts a cluster with the files from <c>raft init</c>.</summary>
public sealed class InitSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("init");
    private readonly int _port = FreePort.Rows();

    private string Out => Path.Combine(_folder, "cluster");

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Nodes_on_this_machine_elect_a_leader_and_serve()
    {
        var nodes = await Start(2);
        try
        {
            await Elected([], "http");
            Assert.Equal(
                new CliRun(
                    0, "ana set to 4\n", ""), await CliRun.RunPatiently("set", "ana", "4", "--nodes", Urls("http")));
        }
        finally
        {
            await End(nodes);
        }
    }

    [CertificateFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task With_certificates_they_serve_clients_with_a_token_and_a_fourth_node_joins()
    {
        var nodes = await Start(3, "--with-certificates");
        try
        {
            string[] known = ["--ca", Path.Combine(Out, "certificates", "ca.pem")];
            string[] admin = [.. known, "--token-file", Path.Combine(Out, "admin.token")];
            string[] reader = [.. known, "--token-file", Path.Combine(Out, "read.token")];
            await Elected(admin, "https");

            Assert.Equal(new CliRun(0, "ana set to 4\n", ""), await Run(["set", "ana", "4"], admin));
            Assert.Equal(new CliRun(0, "4\n", ""), await Run(["get", "ana"], reader));
            var watched = await Run(["watch", "--from", "1", "--count", "1"], reader);
            Assert.EndsWith("\tset\tana\t4\n", watched.Output, StringComparison.Ordinal);
            Assert.NotEqual(0, (await Run(["set", "ana", "8"], reader)).Code);
            Assert.NotEqual(0, (await Run(["get", "ana"], known)).Code);
            Assert.NotEqual(0, (await Run(["get", "ana"], admin[2..])).Code);
            var files = Path.Combine(Out, "clients", "writer");
            string[] writer = [.. known, "--cert", files + ".pem", "--key", files + ".key"];
            Assert.Equal(new CliRun(0, "bo set to 1\n", ""), await Run(["set", "bo", "1"], writer));
            Assert.NotEqual(0, (await Run(["user", "list"], writer)).Code);

            var written = await CliRun.Run("init", "--add", "node-4=127.0.0.1", "--out", Out);
            Assert.Equal((0, ""), (written.Code, written.Error));
            nodes.Add(HostProcess.Start(
                "node", "--config", Path.Combine(Out, "node-4.conf"), "--data", Path.Combine(_folder, "data")));
            var add = written.Output.Trim().Split('\n')[^1].Trim().Split(' ')[1..];
            Assert.Equal(
                new CliRun(0, "node-4 added as voter\n", ""), await Run([.. add, "--timeout", "50s"], admin));
            await nodes[^1].WaitForOutput("listens:");           // a node can be a voter before it serves clients
            Assert.Equal(new CliRun(0, "4\n", ""), await CliRun.RunPatiently(
                ["get", "ana", "--nodes", $"https://127.0.0.1:{_port + 3}", .. reader]));
        }
        finally
        {
            await End(nodes);
        }
    }

    private async Task<List<HostProcess>> Start(int count, params string[] more)
    {
        var written = await CliRun.Run(
        [
            "init", "--nodes", $"{count}", "--out", Out,
            "--http-port", $"{_port}", "--peer-port", $"{_port + 1000}", .. more,
        ]);
        Assert.Equal((0, ""), (written.Code, written.Error));
        return
        [
            .. Enumerable.Range(1, count).Select(n => HostProcess.Start(
                "node", "--config", Path.Combine(Out, $"node-{n}.conf"), "--data", Path.Combine(_folder, "data"))),
        ];
    }

    // Processes start and elect a leader in real time, which can take long on a busy machine.
    private async Task Elected(string[] access, string scheme)
    {
        CliRun? status = null;
        await Wait.Until(
            "the cluster takes the order",
            async () => (status = await CliRun.Run(["bootstrap", "--nodes", Urls(scheme), .. access])).Code == 0,
            () => $"{status}");
        await Wait.Until(
            "there is a leader",
            async () => (status = await CliRun.Run(["status", "--nodes", Urls(scheme), .. access])).Code == 0,
            () => $"{status}");
    }

    private Task<CliRun> Run(string[] verb, string[] access) =>
        CliRun.RunPatiently([.. verb, "--nodes", Urls("https"), .. access]);

    private string Urls(string scheme) =>
        string.Join(',', Enumerable.Range(0, 2).Select(n => $"{scheme}://127.0.0.1:{_port + n}"));

    private static async Task End(List<HostProcess> nodes)
    {
        foreach (var node in nodes)
            await node.DisposeAsync();
    }
}
