using Raft.Actors.Backups;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Groups.Backups;

/// <summary>Random folders, with wrong clocks, several histories, and writers that run at the same time.</summary>
public sealed class BackupRotationSpecs
{
    private static readonly ClusterConfiguration Members = ClusterConfiguration.Of(new Member(new NodeId("a"), "a:1"));

    [Fact]
    public void Whatever_is_deleted_is_covered_by_a_backup_of_its_history_that_stays() => Assert.All(
        Enumerable.Range(0, 500), seed =>
        {
            var random = new Random(seed);
            var (shards, keep) = (random.Next(1, 4), random.Next(1, 4));
            var all = Enumerable.Range(0, random.Next(1, 20)).Select(number => new BackupFile(
                $"{random.Next(100)}-{number}",
                [.. Enumerable.Range(0, shards).Select(_ => Record(random.Next(8) == 0 ? 2 : 1, random.Next(1, 4)))],
                DateTime.UnixEpoch.AddDays(random.Next(3)))).ToList();

            var deleted = all.Where(_ => random.Next(2) == 0)
                .SelectMany(newest => BackupRotation.Obsolete(newest, all, keep)).ToList();

            var left = all.Except(deleted).ToList();
            Assert.All(deleted, gone => Assert.Contains(left, kept => kept.Records.Zip(gone.Records).All(pair =>
                pair.First.History == pair.Second.History && pair.First.Snapshot.Index >= pair.Second.Snapshot.Index)));
        });

    [Fact]
    public void A_folder_has_exactly_the_latest_backups_also_of_an_idle_group() => Assert.All(
        Enumerable.Range(0, 50), seed =>
        {
            var random = new Random(seed);
            var (keep, index) = (random.Next(1, 6), 1);
            List<BackupFile> written = [], folder = [];
            for (var time = 10; time < 40; time++)
            {
                written.Add(new BackupFile($"{time}", [Record(1, index += random.Next(2))], DateTime.UnixEpoch));
                folder.Add(written[^1]);
                folder = [.. folder.Except(BackupRotation.Obsolete(written[^1], folder, keep))];

                Assert.Equal(written.TakeLast(keep), folder);
            }
        });

    [Fact]
    public void Extra_backups_replace_each_other_until_the_oldest_would_have_gone_anyway()
    {
        List<BackupFile> folder = [];
        int[] minutes = [60, 120, 180, 190, 191, 192, 250];

        var left = minutes.Select(minute =>
        {
            folder.Add(new($"{minute}", [Record(1, minute) with { TakenMs = minute * 60_000L }], default));
            folder = [.. folder.Except(BackupRotation.Obsolete(folder[^1], folder, 3, TimeSpan.FromHours(1)))];
            return string.Join(' ', folder.Select(backup => backup.Name));
        }).ToList();

        Assert.Equal(["60 120 192", "120 192 250"], left[^2..]);
    }

    [Fact]
    public void An_extra_backup_leaves_the_one_that_the_times_just_before_it_need()
    {
        var folder = ((int[])[60, 120, 130, 170]).Select(minute =>
            new BackupFile($"{minute}", [Record(1, minute) with { TakenMs = minute * 60_000L }], default)).ToList();

        Assert.Equal("120", Assert.Single(BackupRotation.Obsolete(folder[^1], folder, 3, TimeSpan.FromHours(1))).Name);
    }

    [Fact]
    public void The_last_backup_before_an_alarm_stays_until_there_is_a_sound_one_again()
    {
        List<BackupFile> folder = [];

        Assert.Equal("3 7 8", Enumerable.Range(1, 8).Select(at => Write(at, isSuspect: at > 3)).ToList()[^1]);
        Assert.Equal("8 9", Write(9, isSuspect: false));

        string Write(int index, bool isSuspect)
        {
            folder.Add(new($"{index}", [Record(1, index), Record(1, index) with { IsSuspect = isSuspect }], default));
            folder = [.. folder.Except(BackupRotation.Obsolete(folder[^1], folder, keep: 2))];
            return string.Join(' ', folder.Select(backup => backup.Name));
        }
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(1, true)]
    public void After_the_restore_of_one_shard_the_log_of_another_stays_as_long_as_it_would_have(int keep, bool isGone)
    {
        var before = new BackupFile("1", [Record(1, 10), Record(2, 10)], default);
        var after = new BackupFile("3", [Record(1, 30), Record(3, 30)], default);
        var between = new LogFile("bank", 2,
        [
            .. after.Records.Select((record, shard) =>
                new LogSection(shard, StoredBackup.CursorOf(record).History, 20, 25)),
        ]);

        var obsolete = BackupRotation.ObsoleteLogs(after, [before, after], keep, ["0"], _ => between);

        Assert.Equal(isGone, obsolete.Any());
    }

    private static LedgerSnapshot Record(long history, long index) => new(
        new NodeBootstrapped("raft", new NodeId("a"), 0, Members), 1, null,
        new SnapshotHeader(index, 1, 0, Members, 0, 0), [], default)
    {
        History = new JoinedHistory(history, 0),
    };
}
