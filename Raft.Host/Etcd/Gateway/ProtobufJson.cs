using System.Buffers;
using System.Buffers.Text;
using System.Collections;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Store.Watches;

namespace Raft.Host.Etcd;

/// <summary>
/// Writes a message as JSON. A large one is written in parts, as fast as its client reads, and its values never become
/// strings: as one text it would need ten times the memory that the service has reserved.
/// </summary>
internal sealed class ProtobufJson
{
    // Some clients read one result from each chunk of HTTP, so a page of a watch is never split.
    private const int MaxWholeBytes = 2 * WatchEngine.PageBytes;

    // A multiple of 3, so that only the last part of Base64 has padding.
    private const int PartBytes = 24 * 1024;

    private static readonly JsonFormatter Formatter =
        new(JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true));

    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly Stream _target;
    private readonly bool _isWhole;
    private readonly CancellationToken _cancel;

    private ProtobufJson(Stream target, bool isWhole, CancellationToken cancel) =>
        (_target, _isWhole, _cancel) = (target, isWhole, cancel);

    /// <summary>Writes the only response of a call.</summary>
    public static async Task Write(Stream target, IMessage message, CancellationToken cancel)
    {
        var json = new ProtobufJson(target, isWhole: false, cancel);
        await json.Write(message);
        await json.Send();
    }

    /// <summary>Writes a response of a stream, as a line.</summary>
    public static async Task WriteResult(Stream target, IMessage message, CancellationToken cancel)
    {
        var json = new ProtobufJson(target, message.CalculateSize() <= MaxWholeBytes, cancel);
        json.Add("{\"result\":");
        await json.Write(message);
        json.Add("}\n");
        await json.Send();
    }

    private async Task Write(object value)
    {
        switch (value)
        {
            case IMessage large when large is ILongResponse { IsLong: true } || large.CalculateSize() > PartBytes:
                await WriteFields(large);
                break;
            case ByteString bytes:
                await WriteBytes(bytes.Memory);
                break;
            case IEnumerable items and not string:
                var separator = "";
                Add("[");
                foreach (var item in items)
                {
                    Add(separator);
                    separator = ",";
                    await Write(item);
                    await SendPart();
                }

                Add("]");
                break;
            default:
                Add(Format(value));
                break;
        }
    }

    private async Task WriteFields(IMessage message)
    {
        Add("{");
        var separator = "";
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            var items = field.IsRepeated ? (message as ILongResponse)?.Items : null;
            if (items is null && !IsSet(field, message))
                continue;
            Add($"{separator}\"{field.Name}\":");
            await Write(items?.Select(StoreMapping.Pair) ?? field.Accessor.GetValue(message));
            separator = ",";
        }

        Add("}");
    }

    private async Task WriteBytes(ReadOnlyMemory<byte> bytes)
    {
        Add("\"");
        for (var at = 0; at < bytes.Length; at += PartBytes)
        {
            var part = bytes[at..Math.Min(bytes.Length, at + PartBytes)];
            var room = _text.GetSpan(Base64.GetMaxEncodedToUtf8Length(part.Length));
            Base64.EncodeToUtf8(part.Span, room, out _, out var written);
            _text.Advance(written);
            await SendPart();
        }

        Add("\"");
    }

    private static string Format(object value)
    {
        using var writer = new StringWriter(System.Globalization.CultureInfo.InvariantCulture);
        Formatter.WriteValue(writer, value);
        return writer.ToString();
    }

    private static bool IsSet(FieldDescriptor field, IMessage message) => field.HasPresence
        ? field.Accessor.HasValue(message)
        : field.Accessor.GetValue(message) is var value && (value is Enum named
            ? named.ToString("D") != "0"
            : value is not (false or 0 or 0L or 0UL or "" or IList { Count: 0 } or ByteString { IsEmpty: true }));

    private void Add(string text) => Encoding.UTF8.GetBytes(text, _text);

    private Task SendPart() => _isWhole || _text.WrittenCount < PartBytes ? Task.CompletedTask : Send();

    private async Task Send()
    {
        await _target.WriteAsync(_text.WrittenMemory, _cancel);
        _text.ResetWrittenCount();
    }
}
