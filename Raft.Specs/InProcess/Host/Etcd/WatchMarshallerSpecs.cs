using System.Buffers;
using System.IO.Pipelines;
using Google.Protobuf;
using Grpc.Core;
using Raft.Actors.Store;
using Raft.Host.Etcd;
using Raft.Host.Etcd.Protocol;

namespace Raft.Specs.InProcess.Host.Etcd;

public sealed class WatchMarshallerSpecs
{
    [Fact]
    public void Any_changes_have_the_bytes_that_Protobuf_writes_for_their_events()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var changes = Enumerable.Range(0, random.Next(12)).Select(_ => Change(random)).ToList();
            var (part, withPrevious) = (random.Next(changes.Count).., seed % 2 == 0);
            var response = new WatchResponse { Header = new() { Revision = Number(random) }, WatchId = Number(random) };
            var expected = response.Clone();
            expected.Events.Add(changes[part].Select(change => StoreMapping.Event(change, withPrevious)));
            response.SetChanges(changes, part, withPrevious);
            using var written = new MemoryStream();
            var context = new Blocks(PipeWriter.Create(written, new(minimumBufferSize: 16 << random.Next(9))));

            WatchMarshaller.Instance.ContextualSerializer(response, context);

            Assert.True(expected.ToByteArray().SequenceEqual(written.ToArray()), $"seed {seed}");
            Assert.Equal(expected.CalculateSize(), context.Length);
        }
    }

    private static ItemChange Change(Random random)
    {
        var (key, kind) = ((byte[])[1, .. Bytes(random)], random.Next(3));
        return new ItemChange(kind == 0 ? null : Item(), kind == 1 ? null : Item(), new(1 + Number(random), 1, 0));

        StoredItem Item() => StoredItem.Copy(
            key, Bytes(random), Number(random), 1, Number(random), Number(random), Number(random) * random.Next(-1, 2));
    }

    private static long Number(Random random) => random.NextInt64(1L << random.Next(63));

    private static byte[] Bytes(Random random)
    {
        var bytes = new byte[random.Next(1 << random.Next(16))];
        random.NextBytes(bytes);
        return bytes;
    }

    private sealed class Blocks(PipeWriter writer) : SerializationContext
    {
        public int Length { get; private set; }

        public override void SetPayloadLength(int payloadLength) => Length = payloadLength;

        public override IBufferWriter<byte> GetBufferWriter() => writer;

        public override void Complete() => writer.Complete();
    }
}
