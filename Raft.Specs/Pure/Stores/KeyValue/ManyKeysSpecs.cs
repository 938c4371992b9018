using System.Text;
using Raft.Actors.Client;
using Raft.Actors.Store;
using static Raft.Specs.Pure.Stores.KeyValue.TestStore;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>The indexes of changed and of deleted keys, with enough keys for many pages and gaps.</summary>
[LargeData]
public sealed class ManyKeysSpecs
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Pages_of_the_present_and_the_past_equal_the_model(int seed, bool isOnDisk)
    {
        var (random, model) = (new Random(seed), new StoreModel());
        using var store = new TestStore(isOnDisk);
        for (var step = 0; step < 150; step++)
        {
            var first = random.Next(1500);
            var write = random.Next(4) switch
            {
                0 => Transaction.Of(new Operation.Delete(Between(first, first + random.Next(120)))),
                1 => Many(Enumerable.Range(first, 40).Select(key => new Operation.Delete(KeyRange.Of($"{key:D4}")))),
                _ => Many(Enumerable.Range(first, 200).Where(_ => random.Next(2) == 0).Select(key => Put($"{key:D4}"))),
            };
            store.ClockMs += 15_000;        // so the history has the last 40 steps
            store.Run(write);
            var at = new Moment(store.Index, 1, store.ClockMs);
            model.Begin(at);
            model.Run(write, at);
            model.End(at);
            if (step % 30 == 10)
                store.Commit();
            for (var reads = 0; reads < 4; reads++)
                Check();
        }

        void Check()
        {
            var revision = Math.Max(model.Compacted, model.Revision - (random.Next(3) * 15));
            var read = new RangeRead(random.Next(3) == 0 ? KeyRange.All : Between(random.Next(900), random.Next(1800)))
            {
                Revision = revision,
                Limit = 60,
                Descending = random.Next(2) == 0,
            };
            var reply = Assert.IsType<KeyValueReply.Ranged>(Pages.Read(store.Machine, paged => paged.Read(read)));
            Assert.Equal(StoreModel.Show(read, model.At(revision)), StoreModel.Show(reply.Result));
        }
    }

    /// <summary>Each item that is read from the disk is a new array.</summary>
    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [InlineData(false)]
    [InlineData(true)]
    public void A_queue_on_the_disk_does_not_read_its_deleted_keys_again(bool isBackwards)
    {
        using var store = new TestStore(isOnDisk: true);
        store.Fill("a", 4000, 1000);
        store.Commit();
        var next = new RangeRead(KeyRange.Prefix("a")) { Limit = 1, Descending = isBackwards };
        for (var key = 0; key < 3000; key++)
            store.Run(new Operation.Delete(KeyRange.Of($"a{(isBackwards ? 3999 - key : key):D6}")));
        Pages.Read(store.Machine, paged => paged.Read(next));
        var before = GC.GetAllocatedBytesForCurrentThread();

        var reply = Pages.Read(store.Machine, paged => paged.Read(next));

        Assert.Equal(1000, Assert.IsType<KeyValueReply.Ranged>(reply).Result.Count);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, MiB);
    }

    private static KeyRange Between(int first, int end) =>
        KeyRange.Between(Encoding.UTF8.GetBytes($"{first:D4}"), Encoding.UTF8.GetBytes($"{end:D4}"));
}
