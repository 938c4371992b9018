using System.Collections.Concurrent;
using System.Net;
using Raft.Host.Course.Controller;

namespace Raft.Specs.InProcess.Host.Course;

/// <summary>A node with a given leader. It records the requests of the controller.</summary>
internal sealed class FakeNode(string name) : IControlledNode
{
    private readonly Lock _turns = new();
    private readonly List<ControllerEntry> _entries = [];
    private readonly List<string> _received = [];

    public string Name => name;

    public long Term { get; set; } = 3;

    public string? Leader { get; set; } = "Node1";

    public ConcurrentQueue<(string Request, bool IsRead)> Recorded { get; } = new();

    public bool CannotSay { get; set; }

    public IReadOnlyList<string> Told
    {
        get
        {
            lock (_turns)
                return [.. _received];
        }
    }

    public Task Store(IPAddress from, string key, string value)
    {
        lock (_turns)
            _entries.Add(new ControllerEntry(Term, key, value));
        return Task.CompletedTask;
    }

    public Task<(IReadOnlyList<ControllerEntry> Entries, bool Omitted)?> Committed(int bytes)
    {
        lock (_turns)
            return Task.FromResult<(IReadOnlyList<ControllerEntry>, bool)?>(
                CannotSay ? null : (_entries.ToList(), false));
    }

    public Task Record(IPAddress from, string request, bool isRead)
    {
        Recorded.Enqueue((request, isRead));
        return Task.CompletedTask;
    }

    public void Campaign() => Note("stand");

    public void StepDown() => Note("step down");

    public void Suspend() => Note("suspend");

    public void Resume() => Note("resume");

    private void Note(string what)
    {
        lock (_turns)
            _received.Add(what);
    }
}
