using Akka.Configuration;
using Raft.Specs.InProcess.Fixtures;

namespace Raft.Specs.InProcess.Groups.Shards.Placement;

/// <summary>A host of a placed set starts before the disk of its journal is mounted.</summary>
public sealed class MissingJournalSpecs
{
    [Theory]
    [InlineData("journal.db")]
    [InlineData("elsewhere.db")]
    public async Task The_start_fails_and_creates_no_journal_even_if_the_first_shard_is_elsewhere(string name)
    {
        using var folder = TempFolder.Create("unmounted");
        var journal = Path.Combine(folder, name);
        var files = $"""
            raft.journal.connection-string = "Data Source={journal.WithSlashes()}"
            raft.snapshots.connection-string = "Data Source={Path.Combine(folder, "snapshots.db").WithSlashes()}"
            """;
        await using (var earlier = new GroupHosts(hocon: files))
            await GroupHosts.Fill(earlier[0].Start("bank-2", Ballast.Create), bytes: 1);
        File.Move(journal, journal + ".unmounted");

        await using (var host = new GroupHosts(hocon: $$"""
            {{files}}
            akka { actor.provider = cluster, cluster.roles = [raft] }
            raft { founders = none, autopilot { enabled = on, replicas = 3, founder = "127.0.0.1:1" } }
            """))
        {
            var refusal = Assert.Throws<ConfigurationException>(() => host[0].StartShards("bank", 2, Ballast.Create));
            Assert.Contains($"{name} is missing, although", refusal.Message);
        }

        Assert.False(File.Exists(journal));
    }
}
