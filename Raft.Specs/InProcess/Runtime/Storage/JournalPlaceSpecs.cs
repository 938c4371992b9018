using Raft.Actors;
using Raft.Actors.Node;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.Fixtures;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>The base of specs that start the nodes of one data folder with journals in various places.</summary>
public abstract class JournalPlaceSpecs : IDisposable
{
    protected const string Usual = "raft.journal", Own = "own-journal";

    private readonly TempFolder _folder = TempFolder.Create("second-journal");

    protected JournalPlaceSpecs() => Directory.CreateDirectory(PathOf("disk"));

    public void Dispose()
    {
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static RaftSettings SettingsOf(GroupHosts host, string plugin = Usual) =>
        RaftSettings.Create(host.Systems[0].Settings.Config.GetConfig("raft")) with { JournalPluginId = plugin };

    private protected static RaftGroup Start(GroupHosts host, string group, string plugin = Usual) =>
        host[0].Start(group, SettingsOf(host, plugin), Ballast.Create);

    private protected string PathOf(string file) => Path.Combine(_folder, file).WithSlashes();

    private protected GroupHosts Host(string journal, string plugin = Usual, string hocon = "") => GroupHosts.Local($"""
        {hocon}
        {plugin}.class = "{typeof(SqliteJournal).FullName}, Raft.Actors"
        {plugin}.connection-string = "Data Source={PathOf(journal)}"
        raft.snapshots.connection-string = "Data Source={PathOf("snapshots.db")}"
        """);

    /// <summary>Leaves the state 1 in a snapshot, and the state 2 in the journal.</summary>
    private protected async Task Fill(string group, string journal, string plugin = Usual)
    {
        await using var host = Host(journal, plugin);
        var client = Start(host, group, plugin).Client;
        await GroupHosts.Write(client, 1);
        Assert.IsType<CommandAnswer.Committed>(await client.TakeSnapshot(GroupHosts.MaxWait));
        await GroupHosts.Write(client, 2);
    }

    /// <summary>Sets the state, and ends when the mark has reached the last of these writes.</summary>
    private protected async Task RunUntilMark(string group, string journal, int state = 1, int writes = 1)
    {
        await using var host = Host(journal);
        var client = Start(host, group).Client;
        for (var left = writes; left > 0; left--)
            await GroupHosts.Write(client, state);
        var (last, _) = await new PluginRecords(host.Systems[0], SettingsOf(host), $"raft-{group}-h0").Last();
        var marks = new PluginRecords(host.Systems[0], SettingsOf(host), $"raft-{group}-h0{PluginImages.MarkEnding}");
        await Wait.Until("the mark covers the last event", async () =>
            (await marks.Snapshot())?.Snapshot is HighWaterMark { Position: < long.MaxValue } mark
            && mark.Position >= last);
    }

    private protected async Task<int> Read(string group, string journal, string hocon = "")
    {
        await using var host = Host(journal, hocon: hocon);
        return await GroupHosts.Read(Start(host, group).Client);
    }

    private protected async Task<string> FailureOf(string group, string journal, string hocon = "")
    {
        await using var host = Host(journal, hocon: hocon);
        var failure = await Assert.ThrowsAsync<RaftNodeFailedException>(
            () => Start(host, group).Stopped.WaitAsync(GroupHosts.MaxWait));
        return failure.Message;
    }

    private protected async Task AssertRefused(string group, string journal) =>
        Assert.Contains($"is not the journal that raft-{group}-h0 has used", await FailureOf(group, journal));

    private protected async Task Recover(string group, string journal)
    {
        await using var host = Host(journal);
        await new OfflineNode(host.Systems[0], group, SettingsOf(host)).Recover([host.MemberOf(0)], "a spec");
    }

    /// <summary>Stamps a journal as 0.8.0 did outside the folder, and writes the notes of some groups.</summary>
    private protected void Stamp(string journal, int identity, int generation, params string[] groups)
    {
        using (var file = DiskNode.Open(PathOf(journal)))
            file.Run($"PRAGMA application_id = {identity}; PRAGMA user_version = {generation}");
        Directory.CreateDirectory(PathOf("snapshots.db-journals"));
        foreach (var group in groups)
            File.WriteAllText(PathOf($"snapshots.db-journals/raft-{group}-h0"), $"{identity} {generation} 1-2-3");
    }
}
