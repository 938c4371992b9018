using System.Text.Json;
using Raft.Actors.Storage;
using Raft.Host.Api;
using Raft.Specs.InProcess.Runtime.Storage;
using Raft.Specs.Processes;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>Nodes of the store whose tables had other names, or whose journal was a link.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FrozenFileSpecs : IAsyncLifetime
{
    private const string RightDisk = "other-disk", MountPoint = "second-journal";

    private readonly ProcessCluster _cluster = FrozenStore.PrepareNode();

    private string Journal => Path.Combine(_cluster.Data, "node-1", "journal.db");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData("0.0.1")]
    [InlineData("0.8.0")]
    public async Task Tables_with_other_names_open_without_a_setting(string version)
    {
        Copy(version, "other-table-names");
        var tables = Tables();

        foreach (var command in (string[][])[["node", "--check"], ["log"], ["recover", "--yes"]])
            Assert.Equal(ExitCode.Done, (await Offline(command)).Code);

        Assert.Equal(FrozenKeys(), await Keys());
        Assert.Equal(tables, Tables());
    }

    [UnixFact]
    public async Task A_linked_journal_is_refused_and_has_all_entries_after_its_move()
    {
        Link(RightDisk);
        var before = MovedJournalSpecs.Contents(_cluster.Data);

        var refusal = await Offline("node");
        foreach (var command in (string[][])[["node"], ["node", "--check"], ["log"], ["recover", "--yes"]])
        {
            var run = await Offline(command);
            Assert.Equal(ExitCode.Usage, run.Code);
            Assert.EndsWith(refusal.Error, run.Error);
        }

        Assert.Equal(before, MovedJournalSpecs.Contents(_cluster.Data));
        MovedJournalSpecs.Follow(refusal.Error);
        Assert.Equal(FrozenKeys(), await Keys());
    }

    [UnixFact]
    public async Task The_second_journal_stays_refused_after_its_move_until_a_recovery_accepts_the_loss()
    {
        Link(MountPoint);
        MovedJournalSpecs.Follow((await Offline("node")).Error);

        Assert.Contains("is not the journal", (await Offline("node", "--check")).Error);
        Assert.Equal(ExitCode.Done, (await Offline("recover", "--yes")).Code);

        // These are the keys of the snapshot. The second journal has more, from another disk.
        Assert.Equal(["key-0", "key-1", "key-2", "key-3", "key-4"], (await Keys()).Select(item => item.Split(' ')[0]));
    }

    private static List<string> ItemsOf(JsonElement page) =>
    [
        .. page.GetProperty("items").EnumerateArray()
            .Select(item => $"{item.GetProperty("key")} {item.GetProperty("value")} {item.GetProperty("index")}"),
    ];

    private void Copy(string version, string name) =>
        Folders.Copy(Path.Combine(Release.Of(version).Folder, name), _cluster.Data);

    private void Link(string disk)
    {
        Copy("0.8.0", "linked-journal");
        Directory.CreateDirectory(Path.Combine(_cluster.Data, "disks"));
        foreach (var one in (string[])[RightDisk, MountPoint])
            Directory.Move(Path.Combine(_cluster.Data, one), Path.Combine(_cluster.Data, "disks", one));
        File.CreateSymbolicLink(Journal, $"../disks/{disk}/journal.db");
    }

    private Task<CliRun> Offline(params string[] command) =>
        CliRun.Run([.. command, "--config", _cluster.ConfigOf(1), "--data", _cluster.Data]);

    private List<string> FrozenKeys() =>
        ItemsOf(JsonElement.Parse(File.ReadAllText(Path.Combine(_cluster.Data, "keys.json"))));

    private async Task<List<string>> Keys()
    {
        _cluster.Start(1);
        await _cluster.Leader();
        return ItemsOf((await _cluster.Send(1, HttpMethod.Get, "/v1/kv")).Item2);
    }

    private string? Tables()
    {
        using var file = DiskNode.Open(Journal);
        using var select = file.Prepare("SELECT group_concat(name) FROM sqlite_master WHERE type = 'table'", 0);
        return select.ExecuteScalar() as string;
    }
}
