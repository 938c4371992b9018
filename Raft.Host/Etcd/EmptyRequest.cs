using System.Buffers;
using Grpc.Core;

namespace Raft.Host.Etcd;

/// <summary>Creates a method's request without reflection: a message of no bytes has no field set.</summary>
internal sealed class EmptyRequest : DeserializationContext
{
    private static readonly EmptyRequest NoBytes = new();

    public override int PayloadLength => 0;

    public static TRequest Of<TRequest, TResponse>(Method<TRequest, TResponse> method) =>
        method.RequestMarshaller.ContextualDeserializer(NoBytes);

    public override ReadOnlySequence<byte> PayloadAsReadOnlySequence() => ReadOnlySequence<byte>.Empty;
}
