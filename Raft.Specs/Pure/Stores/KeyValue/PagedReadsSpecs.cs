using System.Text;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using static Raft.Specs.Pure.Stores.KeyValue.TestStore;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>
/// A read of any size is whole, has one revision, and keeps the node only for one small page at a time.
/// </summary>
[LargeData]
public sealed class PagedReadsSpecs
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Reads_of_many_pages_give_the_results_of_the_model_while_others_write(int seed, bool isOnDisk)
    {
        var (random, model, pages) = (new Random(seed), new StoreModel(), 0);
        using var store = new TestStore(isOnDisk);
        var requests = new RandomRequests(random, () => model.Revision, isExtended: true);
        for (var key = 0; key < 60; key++)
            Write();
        for (var round = 0; round < 40; round++)
        {
            var reads = Enumerable.Range(0, random.Next(1, 4))
                .Select(_ => new Operation.Read(requests.Read(random.Next(3) == 0 ? model.Revision - 2 : 0))).ToArray();
            var transaction = new Transaction([requests.Condition()], reads, [Many(reads[..1]).Then[0]]);
            var (revision, expected) = (model.Revision, model.Run(transaction, default));
            var isFirst = true;

            var reply = Pages.Read(store.Machine, paged => paged.Read(transaction), _ =>
            {
                // The first query only finds out that there are several pages.
                if (!isFirst && ++pages > 0)
                    Write();
                isFirst = false;
            });

            var result = Assert.IsType<KeyValueReply.Executed>(reply).Result;
            Assert.True(expected == (result.Succeeded, StoreModel.Show(result.Results)), $"round {round}");
            Assert.Equal(revision, result.Revision);
            store.Commit();
        }

        Assert.True(pages > 30, $"only {pages} pages");

        void Write()
        {
            var value = new byte[random.Next(400_000)];
            random.NextBytes(value.AsSpan(0, Math.Min(4, value.Length)));
            var write = Transaction.Of(random.Next(5) == 0
                ? new Operation.Delete(KeyRange.Of(requests.Key()))
                : new Operation.Put(requests.Key(), value));
            store.Run(write);
            model.Begin(new Moment(store.Index, 1, 0));
            model.Run(write, new Moment(store.Index, 1, 0));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_last_key_is_a_seek_and_other_orders_visit_a_page_at_a_time(bool isOnDisk)
    {
        using var store = new TestStore(isOnDisk);
        store.Fill("a", 10_000);
        store.Commit();
        var last = new RangeRead(KeyRange.All) { Descending = true, Limit = 1 };

        var (key, visited) = First(store, last);
        Assert.Equal("a009999", key);
        Assert.Equal([2 + Budget.KeysOfACount], visited);

        (key, visited) = First(store, last with { SortBy = RangeOrder.Created });
        Assert.Equal("a008192", key);
        Assert.Equal([4096 + Budget.KeysOfACount, 4096, 1808], visited);
    }

    [Fact]
    public void A_page_of_keys_ends_after_it_has_loaded_enough_values()
    {
        using var store = new TestStore();
        store.Fill("a", 12, MiB);

        Assert.Equal(4, First(store, new RangeRead(KeyRange.All) { KeysOnly = true }).Visited.Count);
    }

    [Fact]
    public void A_read_ends_as_soon_as_its_result_has_no_room()
    {
        using var store = new TestStore();
        store.Fill("a", 20, MiB);
        var pages = 0;

        var reply = Pages.Read(
            store.Machine, paged => paged.Read(new RangeRead(KeyRange.All)),
            answer => pages += answer is KeyValueAnswer.Paged ? 1 : 0, new ResultInMemory(3 * MiB));

        Assert.Equal((StoreProblem.ResultTooLarge, 3), (Assert.IsType<KeyValueReply.Rejected>(reply).Problem, pages));
    }

    [Fact]
    public void A_transaction_without_writes_has_the_budget_of_any_transaction()
    {
        using var store = new TestStore();
        store.Fill("a", 17, MiB);
        store.Fill("b", 5000);
        var exist = new Condition(KeyRange.Prefix("b"), ConditionTarget.Version, ConditionOrder.Greater, 0);

        var whole = Assert.IsType<KeyValueReply.Executed>(Query(store, Transaction.Of(Read("a"))));
        Assert.Equal(17, Assert.IsType<OperationResult.Read>(whole.Result.Results[0]).Range.Items.Count);
        var keys = new Operation.Read(new RangeRead(KeyRange.Prefix("a")) { KeysOnly = true });
        Assert.Contains("256 MiB", Reason(Many(Enumerable.Repeat(keys, 16))), StringComparison.Ordinal);
        Assert.Contains("262144", Reason(new([.. Enumerable.Repeat(exist, 64)], [], [])), StringComparison.Ordinal);

        string Reason(Transaction transaction) =>
            Assert.IsType<KeyValueReply.Rejected>(Query(store, transaction)).Reason;
    }

    private static KeyValueReply Query(TestStore store, Transaction transaction) =>
        Pages.Read(store.Machine, paged => paged.Read(transaction));

    private static (string Key, List<long> Visited) First(TestStore store, RangeRead read)
    {
        var visited = new List<long>();
        var reply = Pages.Read(
            store.Machine, paged => paged.Read(read), page => visited.Add(((KeyValueAnswer.Paged)page).Keys));
        return (Encoding.UTF8.GetString(Assert.IsType<KeyValueReply.Ranged>(reply).Result.Items[0].Key.Span), visited);
    }
}
