using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Akka.Actor;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Security;

namespace Raft.Actors.Remoting;

/// <summary>
/// Writes the messages between nodes straight to the connection that Akka.Remote uses for their host. Its actors would
/// copy each of them three times. Akka.Remote still opens, chooses and closes the connections, so it sends a message
/// whenever there is none. Such a message can be overtaken, which Raft allows. Any thread may use this class.
/// </summary>
internal sealed class FrameSender(ExtendedActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<Address, PeerConnection> _connections = [];
    private readonly ConditionalWeakTable<IActorRef, string> _paths = [];

    private Keyring Keys => field ??= Keyring.Of(system);

    public static FrameSender Of(ActorSystem system) => Provider.Instance.Apply(system);

    /// <summary>Learns from a frame that Akka.Remote has written. Returns whether it has shown the host.</summary>
    public bool Follow(PeerConnection connection, ReadOnlyMemory<byte> written)
    {
        if (!MemoryMarshal.TryGetArray(written, out var bytes) || MessageFrame.Read(bytes) is not { } frame
            || !ActorPath.TryParseAddress(Encoding.UTF8.GetString(frame.Recipient), out var host))
            return false;
        _connections[host] = connection;
        connection.Closed.ContinueWith(_ => _connections.TryRemove(new(host, connection)), TaskScheduler.Default);
        return true;
    }

    /// <summary>Sends a message that has a format in <see cref="RaftCodec"/>.</summary>
    public void Send(IActorRef to, object message, IActorRef sender)
    {
        if (!TrySend(to, message, sender))
            to.Tell(message, sender);
    }

    /// <summary>Returns false if the message is left to Akka.Remote, which reports what is wrong with it.</summary>
    public bool TrySend(IActorRef to, object message, IActorRef sender)
    {
        if (sender is not ActorRefWithCell || !_connections.TryGetValue(to.Path.Address, out var connection))
            return false;
        try
        {
            var (manifest, pieces) = (RaftCodec.ManifestOf(message), RaftCodec.EncodePieces(message));
            if (Keys.Secret is { } secret)
                MessageTag.AddTo(secret, manifest, pieces);
            var length = MessageFrame.Wrap(pieces, manifest, PathOf(to), PathOf(sender));
            return connection.Write(CollectionsMarshal.AsSpan(pieces), length);
        }
        catch (Exception unwritten) when (unwritten is ArgumentException or OutOfMemoryException)
        {
            return false;
        }
    }

    private string PathOf(IActorRef actor) => _paths.GetOrAdd(
        actor, static (one, own) => one.Path.ToSerializationFormatWithAddress(own.Provider.DefaultAddress), system);

    private sealed class Provider : ExtensionIdProvider<FrameSender>
    {
        public static readonly Provider Instance = new();

        public override FrameSender CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
