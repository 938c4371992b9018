using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;

namespace Raft.Actors.Client;

// Transactions, and reads of the history.
public sealed partial class KeyValueStore : ITransactionStore, IServedStore
{
    private readonly Lazy<SemaphoreSlim> _retries = new(static () => new SemaphoreSlim(1));

    private static Freshness Latest => new(ReadConsistency.Linearizable);

    /// <inheritdoc/>
    public Task<KeyValueReply> Execute(
        Transaction transaction, SessionPlace? place, TimeSpan timeout, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        if (TransactionRules.ProblemOf(transaction) is { } problem)
            return Task.FromResult<KeyValueReply>(new KeyValueReply.Rejected(problem, 0));
        return !transaction.HasWrites
            ? InMemory(space => Pages(Latest, space, timeout, cancel).Read(transaction), timeout, cancel)
            : Execute(new KeyValueCommand.Execute(transaction), place, timeout, cancel);
    }

    /// <inheritdoc/>
    public Task<KeyValueReply> Read(
        RangeRead range, Freshness freshness, TimeSpan timeout, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(range);
        return InMemory(space => Pages(freshness, space, timeout, cancel).Read(range), timeout, cancel);
    }

    /// <inheritdoc/>
    public Task<KeyValueReply> Compact(long revision, TimeSpan timeout, CancellationToken cancel = default) =>
        revision < 0 ? Invalid() : Execute(new KeyValueCommand.Compact(revision), null, timeout, cancel);

    Task<KeyValueReply> IServedStore.Read(
        RangeRead range, Freshness freshness, IResultSpace space, TimeSpan timeout, CancellationToken cancel) =>
        Pages(freshness, space, timeout, cancel).Read(range);

    Task<KeyValueReply> IServedStore.Query(
        Transaction transaction, Freshness freshness, IResultSpace space, TimeSpan timeout,
        CancellationToken cancel) => Pages(freshness, space, timeout, cancel).Read(transaction);

    Task<KeyValueReply> IServedStore.ReadPage(
        RangeRead range, Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        Read(new KeyValueQuery.Range(range), freshness, timeout, cancel);

    private static Task<KeyValueReply> Invalid() =>
        Task.FromResult<KeyValueReply>(new KeyValueReply.Rejected(StoreProblem.InvalidRequest, 0));

    private Task<KeyValueReply> InMemory(
        Func<IResultSpace, Task<KeyValueReply>> read, TimeSpan timeout, CancellationToken cancel) =>
        ReadMemory.Of(client.Memory).Run(read, timeout, client.Time, cancel);

    private PagedReads Pages(
        Freshness freshness, IResultSpace space, TimeSpan timeout, CancellationToken cancel) =>
        new((query, until) => client.Read(query, timeout, until), freshness, space, _retries.Value, cancel);

    private static KeyValueReply? ReplyOf(KeyValueAnswer answer, CommandAnswer.Committed at) => answer switch
    {
        KeyValueAnswer.Executed executed => new KeyValueReply.Executed(executed.Result, at.Index, at.Term),
        KeyValueAnswer.Done done => new KeyValueReply.Done(done.Revision, at.Term, done.Lease),
        KeyValueAnswer.Rejected no => new KeyValueReply.Rejected(no.Problem, no.Revision),
        _ => null,
    };

    private static KeyValueReply? ReplyOf(KeyValueAnswer answer) => answer switch
    {
        KeyValueAnswer.Ranged ranged => new KeyValueReply.Ranged(ranged.Result, ranged.Revision),
        KeyValueAnswer.Rejected no => new KeyValueReply.Rejected(no.Problem, no.Revision),
        KeyValueAnswer.Leases leases => new KeyValueReply.Leases(leases.Ids),
        KeyValueAnswer.Leased lease => ReplyOf(lease, revision: 0),
        KeyValueAnswer.LeaseTime time => ReplyOf(time.Lease, time.Revision),
        _ => null,
    };
}
