using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using static Raft.Specs.Pure.Stores.KeyValue.TestStore;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>A read keeps its revision until its last page, whatever happens to the history.</summary>
[LargeData]
public sealed class ReadPinSpecs
{
    private static readonly RangeRead All = new(KeyRange.Prefix("a"));

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Random_reads_have_their_first_revision_with_a_compaction_after_each_page(int seed, bool onDisk)
    {
        var (random, pages) = (new Random(seed), 0);
        using var store = new TestStore(onDisk);
        var requests = new RandomRequests(random, () => store.Machine.Revision, isExtended: true);
        for (var round = 0; round < 60; round++)
        {
            for (var writes = 0; writes < (round == 0 ? 100 : 3); writes++)
                Write();
            store.Commit();
            Operation[] reads = [.. Enumerable.Range(0, 4).Select(_ => new Operation.Read(requests.Read(0)))];
            var (transaction, range) = (new Transaction([requests.Condition()], reads, reads[1..]), requests.Read(0));
            Task<KeyValueReply> Read(PagedReads paged) => round % 2 == 0 ? paged.Read(transaction) : paged.Read(range);

            var undisturbed = Text(Pages.Read(store.Machine, Read));
            var disturbed = Text(Pages.Read(store.Machine, Read, answer =>
            {
                for (var writes = answer is KeyValueAnswer.Paged ? 12 : 0; writes > 0; writes--)
                    Write();
                pages++;
                store.Apply(new KeyValueCommand.Compact(store.Machine.Revision - random.Next(3)));
            }));

            Assert.True(undisturbed == disturbed, $"round {round}");
        }

        Assert.True(pages > 100, $"only {pages} pages");

        void Write() => store.Run(random.Next(4) == 0
            ? new Operation.Delete(KeyRange.Of(requests.Key()))
            : new Operation.Put(requests.Key(), new byte[random.Next(160_000)]));
    }

    [Fact]
    public void A_store_without_a_history_serves_a_read_beside_any_amount_of_other_writes()
    {
        using var store = new TestStore();
        for (var key = 0; key < 20; key++)
            store.Apply(new KeyValueCommand.Put($"a{key}", new byte[MiB]));
        var revision = store.Machine.Revision;

        var reply = Pages.Read(
            store.Machine, paged => paged.Read(All),
            _ => store.Apply(new KeyValueCommand.Put($"b{store.Index % 2}", new byte[MiB])));

        var read = Assert.IsType<KeyValueReply.Ranged>(reply);
        Assert.Equal((20, revision), (read.Result.Items.Count, read.Revision));
    }

    [Theory]
    [InlineData(1, typeof(KeyValueReply.Ranged))]
    [InlineData(int.MaxValue, typeof(KeyValueReply.Busy))]
    public void A_read_whose_old_items_do_not_fit_begins_again_and_never_ends_as_compacted(int times, Type expected)
    {
        using var store = new TestStore();
        store.Fill("a", 19, MiB);
        var first = store.Machine.Revision;

        var reply = Pages.Read(store.Machine, paged => paged.Read(All), answer =>
        {
            if (answer is not KeyValueAnswer.Paged || times-- <= 0)
                return;
            store.Fill("a", 19, MiB);
            store.Apply(new KeyValueCommand.Compact(store.Index));
        });

        Assert.IsType(expected, reply);
        Assert.NotEqual(first, (reply as KeyValueReply.Ranged)?.Revision);
    }

    [Fact]
    public void A_pin_serves_no_command_and_ends_when_its_client_is_gone()
    {
        using var store = new TestStore();
        store.Fill("a", 3, MiB);
        var past = All with { Revision = store.Index };
        var page = KeyValueCodec.Encode(new KeyValueQuery.PinnedPage(new(past, false), new(7, past.Revision, null), 1));
        store.Machine.Query(page);
        store.Fill("a", 3);
        store.Apply(new KeyValueCommand.Compact(store.Index));

        Assert.IsType<KeyValueAnswer.Paged>(KeyValueCodec.DecodeAnswer(store.Machine.Query(page)));
        Assert.IsType<KeyValueAnswer.Rejected>(store.Run(new Operation.Read(past), Put("b")));
        store.ClockMs += ReadPins.IdleMs + 1;
        store.Run(Put("b"));
        Assert.IsType<KeyValueAnswer.Rejected>(KeyValueCodec.DecodeAnswer(store.Machine.Query(page)));
    }

    [Fact]
    public async Task A_read_is_whole_on_a_node_that_is_behind()
    {
        using var store = new TestStore();
        using var behind = new TestStore();
        using var retries = new SemaphoreSlim(1);
        store.Fill("a", 3, MiB);

        var reply = await new PagedReads(Ask, default, new ResultInMemory(4 * MiB), retries, default).Read(All);

        Assert.Equal(3, Assert.IsType<KeyValueReply.Ranged>(reply).Result.Items.Count);

        Task<ReadAnswer> Ask(ClientRead read, CancellationToken _) => Task.FromResult<ReadAnswer>(new ReadAnswer.Value(
            (read.Consistency == ReadConsistency.Stale ? behind : store).Machine.Query(read.Query), 0));
    }

    private static string Text(KeyValueReply reply) => reply is KeyValueReply.Ranged read
        ? $"{read.Revision} {Text(read.Result)}"
        : string.Join('|', Assert.IsType<KeyValueReply.Executed>(reply).Result.Results
            .Select(result => Text(((OperationResult.Read)result).Range)));

    private static string Text(RangeResult range) => $"{range.Count} {range.More} "
        + string.Join(' ', range.Items.Select(item => $"{item.Modified}:{item.Value.Length}"));
}
