using Google.Protobuf;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Migration;

namespace Raft.Specs.InProcess.Host.Migration;

/// <summary>The reader of etcd's snapshots, with generated files. A failure names its seed.</summary>
public sealed class EtcdSnapshotSpecs
{
    private static readonly int Seeds =
        int.TryParse(Environment.GetEnvironmentVariable("RAFT_SNAPSHOT_SEEDS"), out var seeds) ? seeds : 40;

    internal static EtcdSnapshot Open(byte[] file, bool needsHash = true) =>
        EtcdSnapshot.Open(new MemoryStream(file), needsHash, new StepProgress(_ => { }));

    internal static string Refusal(byte[] file) => Assert.Throws<InvalidDataException>(() => Open(file)).Message;

    [Fact]
    public void Any_history_in_any_tree_gives_the_keys_and_leases_that_etcd_has() => ForEachSeed(random =>
    {
        var model = EtcdModel.Of(random).Put("last", "1");

        using var snapshot = Open(BoltWriter.WithHash(model.Database(random)));

        Assert.Equal(model.Keys.Values, snapshot.Keys.Items().Select(AsInEtcd));
        Assert.Equal((model.Revision, model.Keys.Count), (snapshot.Keys.Revision, snapshot.Keys.Count));
        Assert.Equal(model.Leases, snapshot.Keys.Leases.ToDictionary(one => one.Id, one => one.TimeToLiveMs / 1000));
        Assert.Empty(snapshot.Warnings);
    });

    [Fact]
    public void A_flipped_bit_and_a_missing_end_are_always_refused() => ForEachSeed(random =>
    {
        var file = EtcdModel.Of(random).Snapshot(random.Next());
        Refusal(file[..random.Next(file.Length)]);
        Refusal(file[..(random.Next(file.Length / 512) * 512)]);
        file[random.Next(file.Length)] ^= (byte)(1 << random.Next(8));
        Assert.Contains("SHA-256", Refusal(file), StringComparison.Ordinal);
    });

    [Fact]
    public void Any_bytes_with_a_right_hash_are_read_or_refused_with_little_work() => ForEachSeed(random =>
    {
        var sound = EtcdModel.Of(random).Database(random);
        for (var round = 0; round < 10; round++)
        {
            var bytes = sound.ToArray();
            // The numbers that describe the file are at the beginnings of pages.
            for (var left = random.Next(1, 4); left > 0; left--)
                bytes[(random.Next(bytes.Length / 512) * 512) + random.Next(1 << random.Next(4, 10))] =
                    random.GetItems<byte>([0, 1, 2, 3, 16, 127, 128, 255, (byte)random.Next(256)], 1)[0];
            using var file = new CountedFile(BoltWriter.WithHash(bytes));

            var problem = Record.Exception(() =>
            {
                using var snapshot = EtcdSnapshot.Open(file, needsHash: true, new StepProgress(_ => { }));
                Assert.Equal(snapshot.Keys.Count, snapshot.Keys.Items().Count());
            });

            Assert.True(problem is null or InvalidDataException, problem?.ToString());
            Assert.InRange(file.BytesRead, file.Length - 32, 10 * file.Length);
        }
    });

    [Fact]
    public void A_large_file_is_read_one_record_at_a_time_and_shows_its_progress()
    {
        var model = new EtcdModel();
        for (var number = 0; number < 100; number++)
            model.Put($"key-{number:00}", new string('v', 100_000));
        using var file = new CountedFile(model.Snapshot());
        var lines = new List<string>();

        using var snapshot = EtcdSnapshot.Open(file, needsHash: true, new StepProgress(lines.Add, 1 << 20));

        Assert.Equal(100, snapshot.Keys.Items().Count());
        Assert.InRange(file.LargestRead, 100_000, 100_100);
        Assert.Equal(
            ["checking the hash", "reading the records", "writing the keys"],
            lines.Select(line => line.Split(':')[0]).Distinct());
        Assert.Contains("writing the keys: 5 of 9 MiB", lines);
    }

    [Fact]
    public void A_tree_with_a_cycle_a_shared_page_or_too_many_levels_is_refused()
    {
        Assert.EndsWith("page 2 is used twice", RefusalOfTree(file => file.Branch(2)), StringComparison.Ordinal);
        Assert.EndsWith(
            "page 2 is used twice", RefusalOfTree(file => file.Branch(file.Tree([], 0), 2)), StringComparison.Ordinal);
        Assert.EndsWith(
            "more than 32 levels",
            RefusalOfTree(file => Enumerable.Range(0, BoltFile.MaxDepth)
                .Aggregate(file.Tree([], 0), (below, _) => file.Branch(below))),
            StringComparison.Ordinal);
        Assert.EndsWith(
            "is not in order",
            RefusalOfTree(file => file.Tree([(EtcdModel.RevisionKey(3), []), (EtcdModel.RevisionKey(2), [])], 0)),
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_revision_is_also_that_of_a_compacted_delete_and_of_a_bump()
    {
        var model = new EtcdModel().Put("a", "1").Put("b", "2").Put("b", null).Compact();
        using var compacted = Open(model.Snapshot());
        model.Records.Add((EtcdModel.RevisionKey(1000), []));
        using var bumped = Open(model.Snapshot());

        Assert.Equal((4, 1), (compacted.Keys.Revision, compacted.Keys.Count));
        Assert.Equal((1000, 1), (bumped.Keys.Revision, bumped.Keys.Count));
    }

    [Fact]
    public void A_key_with_a_lost_lease_stays_without_one_and_with_a_warning()
    {
        using var snapshot = Open(new EtcdModel().Put("a", "1", lease: 7).Snapshot());

        Assert.Equal(0, Assert.Single(snapshot.Keys.Items()).Lease);
        Assert.Contains("will not expire", Assert.Single(snapshot.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_without_a_hash_needs_the_option_and_gets_a_warning()
    {
        var file = new EtcdModel().Put("a", "1").Database(new Random(1));
        using var snapshot = Open(file, needsHash: false);

        Assert.Contains("--skip-hash-check", Refusal(file), StringComparison.Ordinal);
        Assert.Contains("no hash", Assert.Single(snapshot.Warnings), StringComparison.Ordinal);
        Assert.Throws<InvalidDataException>(() => Open(file[..^512], needsHash: false));
    }

    [Fact]
    public void What_is_above_a_limit_of_the_store_is_refused_with_that_limit()
    {
        var same = new string('k', StoreLimits.MaxCommonPrefixBytes);

        Assert.Contains(
            "begin with the same 16384 bytes",
            Refusal(new EtcdModel().Put(same + "1", "").Put(same + "2", "").Snapshot()), StringComparison.Ordinal);
        Assert.Contains(
            "the limit is 16777216",
            Refusal(new EtcdModel().Put("a", new string('v', EtcdKeys.MaxRecordBytes)).Snapshot()),
            StringComparison.Ordinal);
        Assert.Contains(
            $"the limit is {EtcdKeys.MaxRevision}",
            Refusal(new EtcdModel { Revision = EtcdKeys.MaxRevision }.Put("a", "").Snapshot()),
            StringComparison.Ordinal);
    }

    private static KeyValue AsInEtcd(StoredItem item) => new()
    {
        Key = ByteString.CopyFrom(item.Key),
        Value = ByteString.CopyFrom(item.Value.Span),
        CreateRevision = item.Created,
        ModRevision = item.Index,
        Version = item.Version,
        Lease = item.Lease,
    };

    private static string RefusalOfTree(Func<BoltWriter, long> root)
    {
        var file = new BoltWriter(new Random(1));
        return Refusal(BoltWriter.WithHash(file.Finish(("key", BoltWriter.BucketAt(root(file))))));
    }

    private static void ForEachSeed(Action<Random> check)
    {
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var problem = Record.Exception(() => check(new Random(seed)));
            Assert.True(problem is null, $"seed {seed}: {problem}");
        }
    }

    private sealed class CountedFile(byte[] bytes) : MemoryStream(bytes)
    {
        public long BytesRead { get; private set; }

        public int LargestRead { get; private set; }

        public override int Read(byte[] buffer, int offset, int count)
        {
            (BytesRead, LargestRead) = (BytesRead + count, Math.Max(LargestRead, count));
            return base.Read(buffer, offset, count);
        }
    }
}
