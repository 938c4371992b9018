using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Machines;

/// <summary>
/// A state as a stream, in the frame of <see cref="TypedBytes"/>. The frame begins with its length, so the state is
/// first written only to measure it. No buffer ever has all bytes of a large state.
/// <para>
/// A zero byte after the JSON says that the converters have run in the invariant culture. A state without this mark is
/// written and read in the process's culture, as all states up to version 0.4.0 were.
/// </para>
/// </summary>
internal sealed class StreamedState
{
    private const int SmallBytes = 1 << 20;

    private readonly JsonFormat _format;
    private readonly object _state;
    private readonly Type _declared;
    private readonly bool _isInvariant;
    private readonly (string Name, int Version, long Length, uint Checksum) _measured;

    /// <summary>Measures a state. The invariant culture needs <see cref="FeatureLevel.Records"/>.</summary>
    /// <exception cref="UnrestorableStateException">It cannot be written.</exception>
    public StreamedState(JsonFormat format, object state, Type declared, bool isInvariant = false)
    {
        (_format, _state, _declared, _isInvariant) = (format, state, declared, isInvariant);
        try
        {
            _measured = WriteJson(Stream.Null);
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            throw new UnrestorableStateException(
                $"{TypeNames.Show(state?.GetType() ?? declared)} cannot be written: {broken.Message}");
        }
    }

    /// <summary>A hash of its JSON, and the length.</summary>
    public (ulong Hash, long Bytes) Digest => (
        FieldHash.Empty.And(_measured.Name).And(_measured.Length).And((ulong)_measured.Checksum).Value,
        _measured.Length);

    /// <summary>Reads a state of any format. After JSON the stream is at the end of the frame.</summary>
    public static Decoded Read(TypedBytes bytes, Stream image, Type expected)
    {
        var start = new byte[TypedBytes.JsonStart.Length];
        var count = image.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        if (bytes.Format is not { } format || !TypedBytes.JsonStart.SequenceEqual(start))
        {
            using var whole = new MemoryStream();
            whole.Write(start, 0, count);
            image.CopyTo(whole);
            return bytes.ReadStored(whole.GetBuffer().AsMemory(0, (int)whole.Length), expected);
        }

        using var head = new BinaryReader(image, Encoding.UTF8, leaveOpen: true);
        var (name, size, level, length) =
            (head.ReadString(), head.Read7BitEncodedInt64(), head.Read7BitEncodedInt64(), head.Read7BitEncodedInt64());
        var isInvariant = size > Varint.SizeOf(level) + Varint.SizeOf(length) + length;
        using var culture = InvariantScope.Begin(isInvariant);
        var (value, problem) = format.Read(name, image, length, expected);
        if (isInvariant && value is not null)
            head.ReadByte();
        return new Decoded(value, problem) { IsJson = true };
    }

    /// <exception cref="UnrestorableStateException">The state has changed since it was measured.</exception>
    public void WriteTo(Stream target)
    {
        var (name, version, length, _) = _measured;
        target.Write(TypedBytes.JsonHead(_state, name, version, length, 0, marks: _isInvariant ? 1 : 0).Written.Span);
        WriteAgain(target);
        if (_isInvariant)
            target.WriteByte(0);
    }

    /// <summary>Reads an immutable state back item by item. Returns how it then differs, or null.</summary>
    /// <exception cref="UnrestorableStateException">It cannot be read.</exception>
    public string? DifferenceOnReading() =>
        ReadBack(source => _format.Compare(_measured.Name, source, _measured.Length, _declared, _state)) switch
        {
            ({ Difference: { } found }, _) => $"the state does not read back as it was written: {found}",
            ({ }, _) => null,
            var (_, problem) => throw new UnrestorableStateException($"the state cannot be read back: {problem}"),
        };

    private T ReadBack<T>(Func<Stream, T> read)
    {
        var isSmall = _measured.Length < SmallBytes;
        var pipe = new Pipe(new PipeOptions(
            readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline,
            pauseWriterThreshold: isSmall ? 0 : SmallBytes, useSynchronizationContext: false));
        if (isSmall)
            Fill();
        else
            new Thread(Fill) { IsBackground = true }.Start();
        using var source = pipe.Reader.AsStream();
        using var culture = InvariantScope.Begin(_isInvariant);
        return read(source);

        void Fill()
        {
            try
            {
                WriteAgain(pipe.Writer.AsStream());
                pipe.Writer.Complete();
            }
            catch (Exception broken)
            {
                pipe.Writer.Complete(broken);
            }
        }
    }

    private void WriteAgain(Stream target)
    {
        try
        {
            if (WriteJson(target) == _measured)
                return;
        }
        catch (InvalidOperationException changed) when (changed is not ObjectDisposedException)
        {
            // A collection was modified during enumeration, which also proves that the state has changed.
        }

        throw new UnrestorableStateException(
            "the state changes while it is written. It must be immutable");
    }

    private (string, int, long, uint) WriteJson(Stream target)
    {
        var sink = new Sink(target);
        using var culture = InvariantScope.Begin(_isInvariant);
        var (name, version) = _format.Write(_state, _declared, sink);
        sink.Flush();
        return (name, version, sink.Length, sink.Checksum);
    }

    private sealed class Sink(Stream target) : IBufferWriter<byte>
    {
        private readonly ArrayBufferWriter<byte> _buffer = new();

        public long Length { get; private set; }

        public uint Checksum { get; private set; }

        public void Advance(int count) => _buffer.Advance(count);

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

        public Memory<byte> GetMemory(int sizeHint = 0)
        {
            if (_buffer.WrittenCount >= 8 << 10)
                Flush();
            return _buffer.GetMemory(sizeHint);
        }

        public void Flush()
        {
            target.Write(_buffer.WrittenSpan);
            (Length, Checksum) = (Length + _buffer.WrittenCount, Crc32C.Append(Checksum, _buffer.WrittenSpan));
            _buffer.ResetWrittenCount();
        }
    }
}
