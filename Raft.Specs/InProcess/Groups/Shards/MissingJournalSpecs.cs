using Raft.Actors.Configuration;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;

namespace Raft.Specs.InProcess.Groups.Shards;

/// <summary>A host that has only the second shard of a set starts before the disk of its journal is mounted.</summary>
public sealed class MissingJournalSpecs : IDisposable
{
    private const string Placed = """
        akka { actor.provider = cluster, cluster.roles = [raft] }
        raft { founders = none, autopilot { enabled = on, replicas = 3, founder = "127.0.0.1:1" } }
        """;

    private readonly TempFolder _folder = TempFolder.Create("unmounted");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("journal.db")]
    [InlineData("elsewhere.db")]
    public async Task A_placed_set_does_not_start_and_creates_no_journal(string journal)
    {
        await using (var host = await HostWithout(journal, Placed))
        {
            var refusal = Assert.Throws<RaftConfigException>(() => host[0].StartShards("bank", 2, Ballast.Create));
            Assert.Contains($"{journal} is missing, although", refusal.Message);
        }

        Assert.False(File.Exists(PathOf(journal)));
    }

    [Theory]
    [InlineData("journal.db")]
    [InlineData("elsewhere.db")]
    public async Task Without_placement_each_shard_fails_and_none_creates_the_journal(string journal)
    {
        await using (var host = await HostWithout(journal))
        {
            foreach (var shard in host[0].StartShards("bank", 2, Ballast.Create))
            {
                var failure = await Assert.ThrowsAsync<RaftNodeFailedException>(
                    () => shard.Stopped.WaitAsync(GroupHosts.MaxWait));
                Assert.Contains($"{journal} is missing, although", failure.Message);
            }
        }

        Assert.False(File.Exists(PathOf(journal)));
    }

    [Fact]
    public async Task A_restore_is_refused_until_the_journal_is_back()
    {
        await using var host = await HostWithout("journal.db");
        var shard = host[0].StartShards("bank", 2, Ballast.Create)[1];
        await Assert.ThrowsAsync<RaftNodeFailedException>(() => shard.Stopped.WaitAsync(GroupHosts.MaxWait));

        var report = await host[0].Keeper.Serve(
            new(shard.Settings.ClusterId, shard.Name, shard.Settings.Node, ShardStep.Check, 1));

        Assert.Contains("journal.db is missing, although", report.Problem);
    }

    private string PathOf(string file) => Path.Combine(_folder, file).WithSlashes();

    private async Task<GroupHosts> HostWithout(string journal, string hocon = "")
    {
        var files = $"""
            raft.journal.connection-string = "Data Source={PathOf(journal)}"
            raft.snapshots.connection-string = "Data Source={PathOf("snapshots.db")}"
            """;
        await using (var earlier = new GroupHosts(hocon: files))
            await GroupHosts.Fill(earlier[0].Start("bank-2", Ballast.Create), bytes: 1);
        File.Move(PathOf(journal), PathOf("unmounted.db"));
        return new GroupHosts(hocon: $"{files}\n{hocon}");
    }
}
