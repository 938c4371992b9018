using System.Security.Cryptography;
using Raft.Actors.Store;

namespace Raft.Host.Store;

/// <summary>
/// Shares the proofs that a range of keys has not changed during a gap in the history. A proof visits all keys of the
/// range, and after a restart many watches of one range need it. So proofs run one at a time, and their results answer
/// the watches that follow.
/// </summary>
internal sealed class RangeProofs : IDisposable
{
    private const int MaxRanges = 1024;

    private readonly SemaphoreSlim _turn = new(1);
    private readonly Dictionary<string, Known> _known = [];

    /// <summary>
    /// Returns a later revision up to which the range has not changed, or null if the watch may have missed a change.
    /// </summary>
    /// <param name="keys">The range.</param>
    /// <param name="after">The watch has all changes up to this revision.</param>
    /// <param name="prove">Finds the answer in the store, if no earlier proof has it.</param>
    /// <param name="cancel">Ends the wait for other proofs.</param>
    public async Task<long?> UnchangedUpTo(
        KeyRange keys, long after, Func<Task<long?>> prove, CancellationToken cancel)
    {
        var name = $"{NameOf(keys.Start)} {NameOf(keys.End ?? default)}";
        await _turn.WaitAsync(cancel);
        try
        {
            var known = _known.GetValueOrDefault(name, new Known(ChangedAfter: -1));
            if (after <= known.ChangedAfter)
                return null;
            if (after >= known.QuietAfter && after < known.QuietUpTo)
                return known.QuietUpTo;
            var proven = await prove();
            if (_known.Count == MaxRanges)
                _known.Clear();
            _known[name] = proven is { } upTo
                ? known with { QuietAfter = after, QuietUpTo = upTo }
                : known with { ChangedAfter = after };
            return proven;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    // A key can have megabytes, so only its hash is kept.
    private static string NameOf(ReadOnlyMemory<byte> key) => Convert.ToBase64String(SHA256.HashData(key.Span));

    /// <param name="ChangedAfter">The proof for a watch at this revision has failed, and so would any earlier.</param>
    /// <param name="QuietAfter">No key of the range has changed after this revision, up to the next one.</param>
    /// <param name="QuietUpTo">The revision that the last successful proof has read.</param>
    private readonly record struct Known(long ChangedAfter, long QuietAfter = 0, long QuietUpTo = 0);
}
