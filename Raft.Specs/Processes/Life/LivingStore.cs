using System.Text.Json;
using Raft.Host.Api;
using Raft.Specs.Host;
using Raft.Specs.Released;

namespace Raft.Specs.Processes.Life;

/// <summary>Nodes of the program <c>raft</c>, operated with its commands.</summary>
internal sealed class LivingStore : LivingCluster
{
    public override void Configure(int node, int[] members, bool joins = false) => File.WriteAllText(FileOf(node), $$"""
        raft {
          node = node-{{node}}
          members { {{string.Join(", ", members.Select(one => $"node-{one} = \"{PeerAddressOf(one)}\""))}} }
          founders = all
          join = {{(joins ? "on" : "off")}}
          host.http.port = {{AddressOf(node).Port}}
        }
        {{ProcessCluster.PatientElections}}
        """);

    public override async Task<Response> Write(int node, string text) =>
        await Send(node, HttpMethod.Put, $"/v1/kv/{text}") is var put && put.IsDone
            ? put with { Text = $"{JsonSerializer.Deserialize(put.Text, ApiJson.Bodies.ItemBody)!.Index}" }
            : put;

    public override async Task<Response> Content(int node)
    {
        var list = await Send(node, HttpMethod.Get, "/v1/kv?limit=1000");
        if (!list.IsDone)
            return list;
        var page = JsonSerializer.Deserialize(list.Text, ApiJson.Bodies.ListBody)!;
        Assert.NotEqual(true, page.More);
        return list with { Text = string.Join(',', page.Items.Select(item => item.Key)) };
    }

    public override Task<Response> Ready(int node) => Send(node, HttpMethod.Get, "/health/ready");

    public override Task<Response> Add(int asked, int node) => Run(asked, "add", $"node-{node}", PeerAddressOf(node));

    public override Task<Response> Remove(int asked, int node) => Run(asked, "remove", $"node-{node}");

    public override Task<Response> Backup(int asked, string file) => Run(asked, "backup", file);

    public override Task Restore(int node, string file) => Offline(node, "restore", file);

    public override Task Recover(int node) => Offline(node, "recover", "--yes");

    protected override HostProcess Launch(int node) =>
        HostProcess.StartWith(UpgradePace.Shared.Variables, "node", "--config", FileOf(node), "--data", Folder);

    private string FileOf(int node) => Path.Combine(Folder, $"node-{node}.conf");

    private async Task<Response> Run(int asked, params string[] words)
    {
        var done = await Cli.Run([.. words, "--nodes", $"{AddressOf(asked)}", "--timeout", "60s"]);
        return new(done.Code == ExitCode.Done, done.Output + done.Error);
    }

    private async Task Offline(int node, params string[] words)
    {
        var done = await Cli.Run([.. words, "--config", FileOf(node), "--data", Folder]);
        Assert.True(done.Code == ExitCode.Done, done.Error);
    }
}
