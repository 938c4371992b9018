using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Offline;
using Raft.Persistence;
using Raft.Specs.Life;
using Raft.Specs.Released;

namespace Raft.Specs.Processes.Life;

/// <summary>Processes of <see cref="LifeProgram"/>, operated with the library's API.</summary>
/// <param name="isJournal">Whether they hold the journal, in place of a machine.</param>
internal sealed class LivingPrograms(bool isJournal) : LivingCluster
{
    public override void Configure(int node, int[] members, bool joins = false) =>
        File.WriteAllText(FileOf(node), JsonSerializer.Serialize(new
        {
            urls = $"{AddressOf(node)}",
            logging = new { logLevel = new { @default = "Warning" } },
            raft = new
            {
                node = $"node-{node}",
                members = members.ToDictionary(one => $"node-{one}", PeerAddressOf),
                dataFolder = DataOf(node),
                clusterId = "shop",
                founders = "all",
                join = joins,
                secret = new { text = "only for these specs" },
                hocon = ProcessCluster.PatientElections,
            },
        }));

    public override Task<Response> Write(int node, string text) => Ask(node, "write", text);

    public override Task<Response> Content(int node) => Ask(node, "content");

    public override Task<Response> Ready(int node) => Ask(node, "ready");

    public override Task<Response> Add(int asked, int node) => Ask(asked, "add", $"node-{node}", PeerAddressOf(node));

    public override Task<Response> Remove(int asked, int node) => Ask(asked, "remove", $"node-{node}");

    public override Task<Response> Backup(int asked, string file) => Ask(asked, "backup", file);

    public override async Task Restore(int node, string file)
    {
        using var backup = Actors.Client.Backup.Open(File.OpenRead(file));
        await Offline(node, offline => offline.Restore(backup));
    }

    public override Task Recover(int node) => Offline(node, offline => offline.Recover("two disks are lost"));

    protected override HostProcess Launch(int node) => HostProcess.StartSpecs(
        UpgradePace.Shared.Variables, LifeProgram.Verb, FileOf(node), isJournal ? LifeProgram.Journal : "machine");

    private string FileOf(int node) => Path.Combine(Folder, $"node-{node}.json");

    private Task<Response> Ask(int node, string verb, params string[] words) => Send(
        node, HttpMethod.Post, $"/{verb}?{string.Join('&', words.Select(one => $"word={Uri.EscapeDataString(one)}"))}");

    private Task Offline(int node, Func<OfflineNode, Task> work)
    {
        var section = new ConfigurationBuilder().AddJsonFile(FileOf(node)).Build().GetSection("raft");
        return isJournal ? RaftPersistence.Offline(section, work) : RaftOffline.Open(LifeProgram.Group, section, work);
    }
}
