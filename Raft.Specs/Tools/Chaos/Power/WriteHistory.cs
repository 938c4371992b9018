namespace Raft.Specs.Tools.Chaos.Power;

/// <summary>
/// The writes of a scenario, with the positions of the recording at which each was sent and acknowledged. A key has one
/// writer, who waits for each response.
/// </summary>
internal sealed class WriteHistory
{
    private const int Never = int.MaxValue;

    private readonly List<Write> _writes = [];

    public IEnumerable<int> Acknowledgements => _writes.Select(write => write.Acknowledged).Where(at => at != Never);

    /// <summary>Notes a write. A deletion has null. Returns what notes its acknowledgement.</summary>
    public Action<int> Send(string key, string? value, int position)
    {
        var write = new Write(key, value) { Sent = position };
        lock (_writes)
            _writes.Add(write);
        return at => write.Acknowledged = at;
    }

    /// <summary>Forgets what came after a position.</summary>
    public void Cut(int position)
    {
        _writes.RemoveAll(write => write.Sent > position);
        _writes.FindAll(write => write.Acknowledged > position).ForEach(write => write.Acknowledged = Never);
    }

    /// <summary>Moves all writes before the beginning of a new recording.</summary>
    public void Rebase() =>
        _writes.ForEach(write => (write.Sent, write.Acknowledged) = (0, write.Acknowledged == Never ? Never : 0));

    /// <summary>The keys whose value a power failure at a position cannot explain.</summary>
    public List<string> WrongIn(IReadOnlyDictionary<string, string> found, int position) =>
    [
        .. _writes.Select(write => write.Key).Union(found.Keys)
            .Where(key => !Possible(key, position).Contains(found.GetValueOrDefault(key))),
    ];

    /// <summary>The last acknowledged value, and those of all writes without a response.</summary>
    private IEnumerable<string?> Possible(string key, int position)
    {
        var sent = _writes.FindAll(write => write.Key == key && write.Sent <= position);
        return sent.Where(write => write.Acknowledged > position).Select(write => write.Value)
            .Append(sent.FindLast(write => write.Acknowledged <= position)?.Value);
    }

    private sealed class Write(string key, string? value)
    {
        public string Key => key;

        public string? Value => value;

        public int Sent { get; set; }

        public int Acknowledged { get; set; } = Never;
    }
}
