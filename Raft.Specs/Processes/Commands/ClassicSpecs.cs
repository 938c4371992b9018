using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Commands;

/// <summary>The course with a key-value store over sockets: the output of its client and its servers.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed partial class ClassicSpecs : IAsyncLifetime
{
    private const int Size = 3;

    private readonly ProcessCluster _cluster = ProcessCluster.Prepare(Size);
    private readonly int[] _ports = [.. Enumerable.Range(0, Size).Select(_ => FreePort.Next())];

    public async Task InitializeAsync()
    {
        for (var node = 1; node <= Size; node++)
            _cluster.Start(
                node, "--set", "raft.host.classic.enabled=on", "--set", $"raft.host.classic.port={_ports[node - 1]}",
                "--set", "raft.host.log.style=classic");
        await _cluster.Leader();
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Client_and_servers_print_the_output_in_the_document()
    {
        var leader = await _cluster.Leader();
        Assert.Equal(
            """
            [*] Type your message:
            >> set ana 4
            [*] Sending: set ana 4
            [*] Received:
            >> SET response:
            ana set to 4
            [*] Type your message:
            >> get ana
            [*] Sending: get ana
            [*] Received:
            >> GET response:
            4
            [*] Type your message:
            >> set d 8
            [*] Sending: set d 8
            [*] Received:
            >> SET response:
            d set to 8

            """.ReplaceLineEndings("\n") + "[*] Type your message:\n>> \n[*] Closing socket\n",
            await Shell(leader, "set ana 4", "get ana", "set d 8", ""));

        // The client of the course does not end its request, and reads once.
        using var client = new TcpClient("127.0.0.1", _ports[leader - 1]);
        Assert.Equal(">> SHOW response:\n'ana': '4'\n'd': '8'", await Ask(client, "client@show"));
        Assert.Equal(">> DELETE response:\nd has been deleted", await Ask(client, "delete d"));
        using var other = new TcpClient("127.0.0.1", _ports[leader % Size]);
        Assert.Equal(
            $"Sorry, I am not the leader. Last leader I heard from is: node-{leader}", await Ask(other, "get ana"));

        var console = _cluster[leader].Output;
        Assert.StartsWith(
            "[*] Recovering logs...\n[*] Current term: N\n"
                + $"[*] Server started on ('localhost', {_ports[leader - 1]}) with timeout 3.0 seconds\n",
            Term().Replace(console, "term: N"), StringComparison.Ordinal);
        Assert.Contains(
            "\n[*] Starting election...\n[*] I am Leader\nSending heartbeat...\n", console, StringComparison.Ordinal);
        Assert.Contains(
            _cluster.Running, node => _cluster[node].Output.Contains("\nCount on me\n", StringComparison.Ordinal));
    }

    private async Task<string> Shell(int node, params string[] lines)
    {
        await using var shell = HostProcess.Start("shell", "--classic", $"localhost:{_ports[node - 1]}");
        foreach (var line in lines)
            shell.Type(line);
        Assert.True(await shell.Exit(ProcessCluster.MaxWait) == 0, shell.Output + shell.Error);
        return shell.Output;
    }

    private static async Task<string> Ask(TcpClient client, string request)
    {
        await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes(request));
        var answer = new byte[1024];
        return Encoding.UTF8.GetString(answer, 0, await client.GetStream().ReadAsync(answer));
    }

    [GeneratedRegex("term: [0-9]+")]
    private static partial Regex Term();
}
