using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Groups.Shards;

/// <summary>A backup up to entry 10 is compared with a shard whose log ends at 25.</summary>
public sealed class RestoreLossSpecs
{
    private const long Ours = 7, Other = 9, Unknown = 0;
    private const long Founded = 0, Restarted = 1L << 48;

    private static readonly NodeId A = new("a"), B = new("b");
    private static readonly ClusterConfiguration Members = ClusterConfiguration.Of(new(A, "a:1"), new(B, "b:1"));

    [Theory]
    [InlineData(Founded)]
    [InlineData(Restarted)]
    public void A_shard_loses_the_entries_after_its_own_backup_also_after_a_recovery(long epoch) =>
        Assert.Equal(new(15, null), RestoreLoss.Of("bank-1", Backup(Ours, Founded), Report(Ours, epoch)));

    [Theory]
    [InlineData(Other, Founded, Ours, Founded, "is from an unrelated history")]
    [InlineData(Other, Restarted, Ours, Founded, "is from an unrelated history")]
    [InlineData(Ours, Restarted + 1, Ours, Restarted, "is from an unrelated history")]
    [InlineData(Unknown, Founded + 1, Ours, Founded, "is from an unrelated history")]
    [InlineData(Other, Founded, Ours, Restarted, "is from another history")]
    [InlineData(Unknown, Founded, Unknown, Founded, "may be from an unrelated history")]
    public void Any_other_backup_gets_a_warning(long saved, long savedEpoch, long present, long epoch, string told)
    {
        var loss = RestoreLoss.Of("bank-1", Backup(saved, savedEpoch), Report(present, epoch));

        Assert.StartsWith($"The backup {told}", loss.Warning);
        Assert.Contains("a=a:1, b=b:1", loss.Warning);
        Assert.Equal(25, loss.Entries);
    }

    [Fact]
    public void The_longest_log_counts_also_if_its_host_is_too_old_to_name_the_history()
    {
        Dictionary<NodeId, ShardReport> reports = new()
        {
            [A] = Report(Ours, Founded) with { LastIndex = 12 },
            [B] = Report(Unknown, Founded),
        };

        var latest = ShardRestorePlan.Of(A, reports, []).Latest;

        Assert.Equal(new(15, null), RestoreLoss.Of("bank-1", Backup(Ours, Founded), latest));
    }

    private static ShardReport Report(long history, long epoch) =>
        new("", Members.In(epoch), LastIndex: 25) { History = history };

    private static LedgerSnapshot Backup(long history, long epoch) =>
        new(new("raft", A, 0, Members), 1, null, new SnapshotHeader(10, 1, 0, Members.In(epoch), 0, 0), [], default)
        {
            History = history == Unknown ? null : new(history, 0),
        };
}
