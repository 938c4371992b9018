using Raft.Specs.Tools.Chaos;

namespace Raft.Specs.Tools.Released;

/// <summary>What the callers of <see cref="ContainerLoad"/> report, in all processes.</summary>
internal sealed class ContainerReports
{
    private readonly Lock _gate = new();
    private readonly List<(string Key, int Number)> _written = [];

    /// <summary>Their requests.</summary>
    public RequestTally Seen { get; } = new();

    /// <summary>Takes a line of output. The lines of a node's log have no effect.</summary>
    public void Add(string line)
    {
        switch (line.Split(' ', 3))
        {
            case ["took", var milliseconds, .. var problem]:
                Seen.Add(TimeSpan.FromMilliseconds(long.Parse(milliseconds, null)), problem.SingleOrDefault());
                break;
            case ["wrote", var key, var number]:
                lock (_gate)
                    _written.Add((key, int.Parse(number, null)));
                break;
        }
    }

    /// <summary>The acknowledged writes of a key must be the numbers from 1 to the stored one, each once.</summary>
    public void AssertLeadTo(IEnumerable<KeyValuePair<string, int>> stored)
    {
        Assert.Contains(_written, write => write.Key == ContainerLoad.Shared);
        Assert.Equal(
            stored.SelectMany(last => Enumerable.Range(1, last.Value).Select(number => (last.Key, number))).Order(),
            _written.Order());
    }
}
