using System.Buffers.Binary;
using System.IO.Pipelines;
using Google.Protobuf;
using Grpc.Core;
using Raft.Actors.Protocol.Serialization;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Store;

namespace Raft.Host.Etcd;

/// <summary>
/// Writes one message of gRPC in parts, as fast as its client reads. The message begins with its length, so the items
/// are read twice. Protobuf allows fields in any order, and joins the lists of messages that follow each other.
/// </summary>
internal sealed class LongResponseWriter
{
    private const int PrefixBytes = 5, PartBytes = 32 * 1024;

    private readonly Dictionary<IMessage, long> _sizes = new(ReferenceEqualityComparer.Instance);
    private readonly PipeWriter _body;
    private readonly CancellationToken _cancel;

    private LongResponseWriter(PipeWriter body, CancellationToken cancel) => (_body, _cancel) = (body, cancel);

    /// <summary>Writes a response. No other write of the call may be in progress.</summary>
    public static async Task Write(
        ILongResponse response, ServerCallContext call, CallPipeline edge, CancellationToken cancel)
    {
        var context = call.GetHttpContext();
        var writer = new LongResponseWriter(context.Response.BodyWriter, cancel);
        if (writer.SizeOf(response) > int.MaxValue)
            throw edge.Busy(Limit.MessageSize);
        await context.Response.StartAsync(cancel);
        try
        {
            writer.WritePrefix(response);
            await writer.Write(response);
            await writer._body.FlushAsync(cancel);
        }
        catch
        {
            context.Abort();        // a status cannot follow half a message
            throw;
        }
    }

    /// <summary>The parts of a long response. One with the field 0 has fields of the response itself.</summary>
    private static IEnumerable<(int Field, IMessage Part)> PartsOf(ILongResponse response) => response switch
    {
        TxnResponse all => all.Responses.Select(one => (TxnResponse.ResponsesFieldNumber, (IMessage)one))
            .Prepend((0, new TxnResponse { Header = all.Header, Succeeded = all.Succeeded })),
        ResponseOp one => [((int)one.ResponseCase, one.Inner!)],
        // A clone has only the fields of Protobuf.
        WatchResponse watch => watch.EachEvent.Select(one => (WatchResponse.EventsFieldNumber, (IMessage)one))
            .Prepend((0, watch.Clone())),
        RangeResponse range => Pairs(range, some => new RangeResponse { Kvs = { some } }).Prepend((0, range.Clone())),
        _ => Pairs(response, some => new DeleteRangeResponse { PrevKvs = { some } })
            .Prepend((0, ((DeleteRangeResponse)response).Clone())),
    };

    private static IEnumerable<(int, IMessage)> Pairs(ILongResponse response, Func<List<KeyValue>, IMessage> partOf)
    {
        var (some, bytes) = (new List<KeyValue>(), 0L);
        foreach (var item in response.Items!)
        {
            some.Add(StoreMapping.Pair(item));
            if ((bytes += ResultSize.Of(item)) < PartBytes)
                continue;
            yield return (0, partOf(some));
            (some, bytes) = ([], 0);
        }

        yield return (0, partOf(some));
    }

    // All fields have numbers below 16, so a tag has one byte.
    private long SizeOf(IMessage message)
    {
        _cancel.ThrowIfCancellationRequested();
        if (message is not ILongResponse { IsLong: true } response)
            return message.CalculateSize();
        if (!_sizes.TryGetValue(message, out var size))
            _sizes[message] = size = PartsOf(response).Sum(
                one => SizeOf(one.Part) is var bytes && one.Field == 0 ? bytes : 1 + Varint.SizeOf(bytes) + bytes);
        return size;
    }

    private void WritePrefix(IMessage message)
    {
        var prefix = _body.GetSpan(PrefixBytes);
        prefix[0] = 0;              // not compressed
        BinaryPrimitives.WriteInt32BigEndian(prefix[1..], (int)SizeOf(message));
        _body.Advance(PrefixBytes);
    }

    private async Task Write(ILongResponse response)
    {
        foreach (var (field, part) in PartsOf(response))
        {
            if (field != 0)
            {
                var head = _body.GetSpan(1 + Varint.MaxBytes);
                head[0] = (byte)WireFormat.MakeTag(field, WireFormat.WireType.LengthDelimited);
                _body.Advance(1 + Varint.Write(head[1..], SizeOf(part)));
            }

            if (part is ILongResponse { IsLong: true } inner)
                await Write(inner);
            else
                part.WriteTo(_body);
            if (_body.UnflushedBytes >= PartBytes)
                await _body.FlushAsync(_cancel);
        }
    }
}
