using System.IO.Compression;
using Grpc.Net.Compression;
using Raft.Host.Store;

namespace Raft.Host.Etcd;

/// <summary>A compression of gRPC whose messages have a limit also when they are inflated.</summary>
/// <param name="inner">The compression.</param>
/// <param name="edge">Refuses a call.</param>
internal sealed class LimitedCompression(ICompressionProvider inner, CallPipeline edge) : ICompressionProvider
{
    public string EncodingName => inner.EncodingName;

    public Stream CreateCompressionStream(Stream stream, CompressionLevel? compressionLevel) =>
        inner.CreateCompressionStream(stream, compressionLevel);

    public Stream CreateDecompressionStream(Stream stream)
    {
        using var inflated = inner.CreateDecompressionStream(stream);
        var (message, part) = (new MemoryStream(), new byte[16 * 1024]);
        try
        {
            while (inflated.Read(part) is > 0 and var count)
            {
                if (message.Length + count > edge.MaxBodyBytes)
                    throw edge.TooLarge(Limit.CommandSize);
                message.Write(part, 0, count);
            }
        }
        catch (InvalidDataException)
        {
            throw EtcdError.Malformed($"The message is not compressed with {EncodingName}.");
        }

        message.Position = 0;
        return message;
    }
}
