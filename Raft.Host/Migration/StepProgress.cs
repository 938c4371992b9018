namespace Raft.Host.Migration;

/// <summary>The progress of long work with a file: a line for each 10 % of a step, and none for a short step.</summary>
/// <param name="report">Gets the lines.</param>
/// <param name="leastBytes">The least work between two lines.</param>
internal sealed class StepProgress(Action<string> report, long leastBytes = 16 << 20)
{
    private const int Lines = 10;

    private string _step = "";
    private long _total, _done, _reported;

    /// <summary>Begins a step.</summary>
    /// <param name="step">What happens in it.</param>
    /// <param name="totalBytes">Its work, at most.</param>
    public void Begin(string step, long totalBytes) => (_step, _total, _done, _reported) = (step, totalBytes, 0, 0);

    /// <summary>Counts work of the step.</summary>
    public void Add(long bytes)
    {
        _done += bytes;
        if (_done - _reported < Math.Max(leastBytes, _total / Lines))
            return;
        _reported = _done;
        report($"{_step}: {Math.Min(_done, _total) >> 20} of {_total >> 20} MiB");
    }
}
