using Raft.Actors.Machines;
using Raft.Actors.Store;
using static Raft.Specs.Pure.Stores.KeyValue.TestStore;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>When a watch may pass changes that the store has dropped by itself.</summary>
public sealed class HistoryGapSpecs
{
    private static readonly KeyRange[] Watched =
        [KeyRange.Of("a/1"), KeyRange.Of("a/2"), KeyRange.Of("none"), KeyRange.Prefix("a/")];

    [Fact]
    public void A_watch_never_passes_a_change_of_its_keys_and_a_quiet_one_always_continues()
    {
        var passed = 0;
        for (var seed = 0; seed < 300; seed++)
        {
            var (random, changes) = (new Random(seed), new List<(long At, string Key, bool IsDelete)>());
            using var store = new TestStore { Level = StoreLimits.KnownLevel };
            store.Run(Put("a/1"));
            var after = store.Index;
            for (var step = random.Next(2, 12); step > 0; step--)
            {
                var (key, deletes) = (random.Next(8) is < 3 and var n ? $"a/{n}" : "other", random.Next(6) == 0);
                store.Run(deletes ? new Operation.Delete(KeyRange.Of(key)) : Put(key));
                if (store.Machine.Revision == store.Index)
                    changes.Add((store.Index, key, deletes));
            }

            store.Run(Put("other"));
            store.Apply(new KeyValueCommand.Compact(random.NextInt64(after + 2, store.Index + 1)) { IsOwn = true });
            var machine = seed % 2 == 0 ? store.Machine : Restored(store);
            foreach (var keys in Watched)
            {
                var missed = changes.FindAll(one => keys.Contains(System.Text.Encoding.UTF8.GetBytes(one.Key)));
                var from = Continues(machine, keys, after);
                Assert.False(missed.Exists(one => one.At <= from), $"seed {seed}, {keys}");
                var exists = keys.End is null && keys.Contains("a/1"u8);
                if (missed.Count == 0 && (exists || !changes.Exists(one => one.IsDelete)))
                    Assert.True(from is not null, $"seed {seed}, {keys}");
                passed += from > after ? 1 : 0;
            }
        }

        Assert.InRange(passed, 300, int.MaxValue);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(true, false)]
    public void What_a_client_has_compacted_stays_compacted_also_after_a_restart(bool isOnDisk, bool isOwn)
    {
        using var store = new TestStore(isOnDisk) { Level = StoreLimits.KnownLevel };
        store.Run(Put("a/1"));
        var after = store.Index;
        store.Run(Put("other"));
        store.Run(Put("other"));
        store.Apply(new KeyValueCommand.Compact(store.Index) { IsOwn = isOwn });
        store.Commit();

        using var restored = Restored(store, isOnDisk);

        Assert.Equal(isOwn, Continues(restored, Watched[0], after) is not null);
    }

    [Fact]
    public void No_watch_passes_a_restore_of_a_backup()
    {
        using var store = new TestStore { Level = StoreLimits.KnownLevel };
        store.Run(Put("a/1"));

        ((IStateMachine)store.Machine).Abilities.BeginEpoch!(1L << 40);

        Assert.Null(Continues(store.Machine, Watched[0], store.Index + 5));
    }

    private static KeyValueMachine Restored(TestStore store, bool fromDisk = false)
    {
        using var image = fromDisk ? store.Machine.OpenView() : store.Machine.Capture();
        var machine = new KeyValueMachine();
        machine.Restore(new MemoryStream(DurableStore.BytesOf(image)), store.Index);
        return machine;
    }

    /// <summary>The revision after which a watch reads the history, or null if it ends.</summary>
    private static long? Continues(KeyValueMachine machine, KeyRange keys, long after) =>
        machine.ReadChanges(after, 1).Compacted == 0 ? after
        : machine.GapAfter(after) is not { } gap ? null
        : gap.ReadsFor(keys).FirstOrDefault(read =>
            KeyValueCodec.DecodeAnswer(machine.Query(KeyValueCodec.Encode(new KeyValueQuery.Page(read, false))))
                is KeyValueAnswer.Paged page && gap.IsClosedBy(page.Result.Items))?.Revision;
}
