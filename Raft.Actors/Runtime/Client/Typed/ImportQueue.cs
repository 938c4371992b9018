using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>The items of an import that wait for one group, and the size of its next batch.</summary>
/// <param name="send">Sends a batch, and throws as <see cref="IRaftClient{TMachine}.Send"/> does.</param>
internal sealed class ImportQueue<TItem>(Func<RaftList<TItem>, Task> send)
{
    private const int FirstSize = 32, MaxSize = 1024;

    /// <summary>So many batches keep a halved size, because each one that fails wastes the leader's time.</summary>
    private const int BatchesBeforeGrowth = 16;

    private readonly List<(TItem Item, long Number)> _waiting = [];
    private int _size = FirstSize, _largest = MaxSize, _untilGrowth;

    /// <param name="item">The item.</param>
    /// <param name="number">Its place in the whole import, from 1.</param>
    public async ValueTask Add(TItem item, long number)
    {
        _waiting.Add((item, number));
        while (_waiting.Count >= _size)
            await SendBatch().ConfigureAwait(false);
    }

    public async Task Finish()
    {
        while (_waiting.Count > 0)
            await SendBatch().ConfigureAwait(false);
    }

    /// <summary>The reason if a command was too large, and so has changed nothing; otherwise null.</summary>
    private static string? WhyTooLarge(Exception failure) => failure switch
    {
        CommandFailedException { Code: FailureCodes.TooLarge } => failure.Message,
        RaftRequestException { Outcome: CommandAnswer.Refused { Code: RefusalCode.TooLarge } large } => large.Reason,
        _ => null,
    };

    private async Task SendBatch()
    {
        var count = Math.Min(_size, _waiting.Count);
        try
        {
            await send([.. _waiting.Take(count).Select(one => one.Item)]).ConfigureAwait(false);
        }
        catch (Exception failure) when (WhyTooLarge(failure) is { } reason)
        {
            if (count == 1)
                throw CommandFailedException.TooLarge(
                    $"item {_waiting[0].Number} of the import is too large even alone: {reason}");
            (_size, _untilGrowth) = (count / 2, BatchesBeforeGrowth);
            return;
        }
        catch (RaftRequestException waited) when (count > 1 && waited.Outcome is CommandAnswer.NotCommitted late
            && late.Reason.Contains(TableFailure.InBothForms, StringComparison.Ordinal))
        {
            // Each such attempt takes the whole time limit, so the batches stay small.
            _size = _largest = count / 2;
            return;
        }

        _waiting.RemoveRange(0, count);
        if (_untilGrowth > 0)
            _untilGrowth--;
        else
            _size = Math.Min(_largest, _size * 2);
    }
}
