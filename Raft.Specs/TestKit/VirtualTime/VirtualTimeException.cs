namespace Raft.Testing.VirtualTime;

/// <summary>Calls from other threads, an endless loop, or a condition that did not come true in time.</summary>
internal sealed class VirtualTimeException : TimeoutException
{
    public VirtualTimeException(string message)
        : base(message)
    {
    }
}
