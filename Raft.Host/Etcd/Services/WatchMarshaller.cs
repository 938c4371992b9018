using System.Buffers;
using Google.Protobuf;
using Grpc.Core;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Store;
using Raft.Host.Etcd.Protocol;
using static Google.Protobuf.WireFormat;

namespace Raft.Host.Etcd;

/// <summary>
/// Writes the changes of a watch response as events, with the bytes that <see cref="StoreMapping.Event"/> would have.
/// A change can have thousands of watchers, and objects for each of their events would cost most of a node's time.
/// </summary>
internal static class WatchMarshaller
{
    public static readonly Marshaller<WatchResponse> Instance = Marshallers.Create(
        Write, bytes => WatchResponse.Parser.ParseFrom(bytes.PayloadAsReadOnlySequence()));

    private static void Write(WatchResponse response, SerializationContext context)
    {
        var size = (long)response.CalculateSize();
        foreach (var change in response.Changes)
            size += SizeOfBytes(new EventFields(change, response.WithPrevious).Size);
        context.SetPayloadLength(checked((int)size));
        var target = context.GetBufferWriter();
        response.WriteTo(target);
        var output = new Output(target);
        foreach (var change in response.Changes)
            new EventFields(change, response.WithPrevious).WriteTo(ref output);
        output.Flush();
        context.Complete();
    }

    // All fields have numbers below 16, so a tag has one byte. A field with its default value is left out.
    private static int SizeOf(long number) => number == 0 ? 0 : 1 + Varint.SizeOf(number);

    private static int SizeOfBytes(int length) => SizeOf(length) + length;

    private readonly ref struct EventFields
    {
        private readonly Event.Types.EventType _type;
        private readonly PairFields _pair, _previous;

        public EventFields(ItemChange change, bool withPrevious)
        {
            _type = change.After is null ? Event.Types.EventType.Delete : Event.Types.EventType.Put;
            _pair = new PairFields(change.Either.Key, change.After?.Index ?? change.At.Index, change.After);
            if (withPrevious && change.Before is { } before)
                _previous = new PairFields(before.Key, before.Index, before);
        }

        public int Size => SizeOf((long)_type) + SizeOfBytes(_pair.Size) + SizeOfBytes(_previous.Size);

        public void WriteTo(ref Output to)
        {
            to.Number(WatchResponse.EventsFieldNumber, Size, WireType.LengthDelimited);
            to.Number(Event.TypeFieldNumber, (long)_type);
            _pair.WriteTo(ref to, Event.KvFieldNumber);
            if (_previous.Size > 0)
                _previous.WriteTo(ref to, Event.PrevKvFieldNumber);
        }
    }

    private readonly ref struct PairFields
    {
        private readonly ReadOnlySpan<byte> _key, _value;
        private readonly long _created, _modified, _version, _lease;

        public PairFields(ReadOnlySpan<byte> key, long modified, StoredItem? item)
        {
            _key = key;
            _value = item is null ? [] : item.Value.Span;
            (_created, _modified, _version, _lease) =
                (item?.Created ?? 0, modified, item?.Version ?? 0, item?.Lease ?? 0);
            Size = SizeOfBytes(_key.Length) + SizeOf(_created) + SizeOf(_modified) + SizeOf(_version)
                + SizeOfBytes(_value.Length) + SizeOf(_lease);
        }

        public int Size { get; }

        public void WriteTo(ref Output to, int field)
        {
            to.Number(field, Size, WireType.LengthDelimited);
            to.Bytes(KeyValue.KeyFieldNumber, _key);
            to.Number(KeyValue.CreateRevisionFieldNumber, _created);
            to.Number(KeyValue.ModRevisionFieldNumber, _modified);
            to.Number(KeyValue.VersionFieldNumber, _version);
            to.Bytes(KeyValue.ValueFieldNumber, _value);
            to.Number(KeyValue.LeaseFieldNumber, _lease);
        }
    }

    private ref struct Output(IBufferWriter<byte> target)
    {
        private Span<byte> _block;
        private int _used;

        public void Number(int field, long number, WireType type = WireType.Varint)
        {
            if (number == 0)
                return;
            if (_block.Length - _used <= Varint.MaxBytes)
            {
                Flush();
                _block = target.GetSpan(1 + Varint.MaxBytes);
            }

            _block[_used++] = (byte)MakeTag(field, type);
            _used += Varint.Write(_block[_used..], number);
        }

        public void Bytes(int field, scoped ReadOnlySpan<byte> bytes)
        {
            Number(field, bytes.Length, WireType.LengthDelimited);
            if (bytes.TryCopyTo(_block[_used..]))
            {
                _used += bytes.Length;
                return;
            }

            Flush();
            target.Write(bytes);
        }

        public void Flush()
        {
            if (_used > 0)
                target.Advance(_used);
            _block = default;
            _used = 0;
        }
    }
}
