using System.Collections;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Raft.Host.Store.Watches;

namespace Raft.Host.Etcd;

/// <summary>
/// Writes a message as JSON. A large one is written in parts, as fast as its client reads: as one text it would need
/// four times the memory that the service has reserved.
/// </summary>
internal sealed class ProtobufJson
{
    // Some clients read one result from each chunk of HTTP, so a page of a watch is never split.
    private const int MaxWholeBytes = 2 * WatchEngine.PageBytes;
    private const int PartLength = 64 * 1024;

    private static readonly JsonFormatter Formatter =
        new(JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true));

    private readonly StringBuilder _text = new();
    private readonly Stream _target;
    private readonly CancellationToken _cancel;

    private ProtobufJson(Stream target, CancellationToken cancel) => (_target, _cancel) = (target, cancel);

    /// <summary>Writes a message between two texts.</summary>
    public static async Task Write(
        Stream target, string before, IMessage message, string after, CancellationToken cancel)
    {
        var json = new ProtobufJson(target, cancel);
        json._text.Append(before);
        await json.Write(message);
        json._text.Append(after);
        await json.Send();
    }

    private async Task Write(object value)
    {
        if (value is IMessage large && large.CalculateSize() > MaxWholeBytes)
        {
            await WriteFields(large);
        }
        else if (value is IList items)
        {
            _text.Append('[');
            for (var i = 0; i < items.Count; i++)
            {
                _text.Append(i == 0 ? "" : ",");
                await Write(items[i]!);
                if (_text.Length >= PartLength)
                    await Send();
            }

            _text.Append(']');
        }
        else
        {
            using var writer = new StringWriter(_text, System.Globalization.CultureInfo.InvariantCulture);
            Formatter.WriteValue(writer, value);
        }
    }

    private async Task WriteFields(IMessage message)
    {
        var separator = '{';
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder().Where(field => IsSet(field, message)))
        {
            _text.Append(separator).Append('"').Append(field.Name).Append("\":");
            await Write(field.Accessor.GetValue(message));
            separator = ',';
        }

        _text.Append('}');
    }

    private static bool IsSet(FieldDescriptor field, IMessage message) => field.HasPresence
        ? field.Accessor.HasValue(message)
        : field.Accessor.GetValue(message) is not (false or 0 or 0L or 0UL or "" or IList { Count: 0 }
            or ByteString { IsEmpty: true });

    private async Task Send()
    {
        var bytes = Encoding.UTF8.GetBytes(_text.ToString());
        _text.Clear().Capacity = 0;
        await _target.WriteAsync(bytes, _cancel);
    }
}
