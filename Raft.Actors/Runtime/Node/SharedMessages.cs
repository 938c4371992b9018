using Akka.Actor;

namespace Raft.Actors.Node;

/// <summary>Finds out where an actor is.</summary>
internal static class ActorPlace
{
    /// <summary>Whether Akka.Remote sends the messages for this actor.</summary>
    public static bool IsRemote(this IActorRef actor) => actor is IActorRefScope { IsLocal: false };
}

/// <summary>
/// The calls or answers that an actor sends at about the same time. Those for the same receiver share a message,
/// because one with many calls costs nearly the same as one with a single call. In return, an answer waits until its
/// node has handled the inputs that were queued with it.
/// </summary>
/// <typeparam name="TReceiver">Identifies a receiver.</typeparam>
/// <typeparam name="T">A call or an answer.</typeparam>
/// <param name="send">Sends a message with at least one item to a receiver.</param>
internal sealed class SharedMessages<TReceiver, T>(Action<TReceiver, IReadOnlyList<T>> send)
    where TReceiver : notnull
{
    /// <summary>
    /// The most bytes of items in a shared message. The largest message of Akka.Remote has at least 32,000 bytes.
    /// </summary>
    public const int MaxBytes = 16 * 1024;

    // The approximate size of an item without its payload.
    private const int ItemOverhead = 64;

    private readonly Dictionary<TReceiver, Message> _open = [];

    /// <summary>Whether there is nothing to send.</summary>
    public bool IsEmpty => _open.Count == 0;

    /// <summary>Adds an item. <see cref="Send"/> sends it, or a later item for which the message has no room.</summary>
    /// <param name="to">The receiver.</param>
    /// <param name="item">The item.</param>
    /// <param name="payloadBytes">The size of its payload.</param>
    public void Add(TReceiver to, T item, int payloadBytes)
    {
        if (_open.TryGetValue(to, out var message) && message.Bytes + payloadBytes + ItemOverhead > MaxBytes)
        {
            send(to, message.Items);
            message = null;
        }

        if (message is null)
            _open[to] = message = new Message();
        message.Items.Add(item);
        message.Bytes += payloadBytes + ItemOverhead;
    }

    /// <summary>Sends all items.</summary>
    public void Send()
    {
        foreach (var (to, message) in _open)
            send(to, message.Items);
        _open.Clear();
    }

    private sealed class Message
    {
        public List<T> Items { get; } = [];

        public int Bytes { get; set; }
    }
}
