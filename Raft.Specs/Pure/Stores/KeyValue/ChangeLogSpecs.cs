using System.Runtime.CompilerServices;
using Raft.Actors.Store;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>The history shares its chunks with the images that are being written.</summary>
public sealed class ChangeLogSpecs
{
    [Fact]
    public void It_is_a_queue_and_its_captures_never_change()
    {
        for (var seed = 0; seed < 40; seed++)
        {
            var (random, log, model, index) = (new Random(seed), new ChangeLog(), new Queue<ItemChange>(), 0);
            var captures = new List<(ItemChange[] Expected, IEnumerable<ItemChange> Captured)>();
            for (var step = 0; step < 60; step++)
            {
                var (kind, count) = (random.Next(20), random.Next(1 << random.Next(11)));
                var present = Math.Min(count, model.Count);
                for (var i = 0; kind < 8 && i < count; i++)
                {
                    var change = Change(random.Next(500), ++index);
                    model.Enqueue(change);
                    log.Add(change);
                }

                for (var i = 0; kind is >= 8 and < 15 && i < present; i++)
                    Assert.True(model.Dequeue() == log.RemoveOldest(), $"seed {seed}");
                if (kind >= 15)
                    captures.Add(([.. model.TakeLast(present)], log.CaptureLast(present)));
                if (kind == 19)
                {
                    model.Clear();
                    log.Clear();
                }

                Assert.True(model.SequenceEqual(log.Slice(0, log.Count)), $"seed {seed}");
            }

            Assert.True(captures.All(one => one.Expected.SequenceEqual(one.Captured)), $"seed {seed}");
        }
    }

    [Fact]
    public void A_dropped_change_frees_its_item_before_the_rest_of_its_chunk()
    {
        var log = new ChangeLog();

        var dropped = AddTwoAndDropOne(log);
        GC.Collect();

        Assert.Equal((false, 1), (dropped.IsAlive, log.Count));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference AddTwoAndDropOne(ChangeLog log)
    {
        log.Add(Change(1, 1));
        log.Add(Change(2, 2));
        _ = log.CaptureLast(2);
        return new WeakReference(log.RemoveOldest().After);
    }

    private static ItemChange Change(int key, long index) =>
        new(null, StoredItem.Copy(BitConverter.GetBytes(key), [], index, 1), new Moment(index, 1, 0));
}
