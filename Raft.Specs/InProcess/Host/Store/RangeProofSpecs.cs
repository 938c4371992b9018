using Raft.Actors.Store;
using Raft.Host.Store;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>Watches of one range that resume after a gap. Its keys have last changed at revision 10.</summary>
public sealed class RangeProofSpecs : IDisposable
{
    private const long LastChange = 10;

    private readonly RangeProofs _proofs = new();
    private readonly TaskCompletionSource<long> _present = new();
    private int _scans;

    public void Dispose() => _proofs.Dispose();

    [Fact]
    public async Task Watches_that_wait_together_share_one_scan()
    {
        var waiting = Enumerable.Range(0, 300).Select(number => Resume("a/", LastChange + (number % 7))).ToList();

        _present.SetResult(50);

        Assert.All(await Task.WhenAll(waiting), upTo => Assert.Equal(50, upTo));
        Assert.Equal(1, _scans);
    }

    [Theory]
    [InlineData(20, "a/", 9, null, 2)]
    [InlineData(20, "a/", 19, 50L, 2)]
    [InlineData(20, "a/", 50, 50L, 2)]
    [InlineData(20, "b/", 20, 50L, 2)]
    [InlineData(9, "a/", 8, null, 1)]
    [InlineData(9, "a/", 10, 50L, 2)]
    public async Task A_proof_answers_only_for_its_range_and_its_revisions(
        long first, string prefix, long after, long? upTo, int scans)
    {
        _present.SetResult(50);
        await Resume("a/", first);

        Assert.Equal((upTo, scans), (await Resume(prefix, after), _scans));
    }

    private Task<long?> Resume(string prefix, long after) => _proofs.UnchangedUpTo(
        KeyRange.Prefix(prefix), after,
        async () =>
        {
            _scans++;
            return after >= LastChange ? await _present.Task : null;
        },
        CancellationToken.None);
}
