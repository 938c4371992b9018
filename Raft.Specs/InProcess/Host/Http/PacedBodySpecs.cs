using System.Buffers;
using Microsoft.AspNetCore.Http;
using Raft.Host.Server;

namespace Raft.Specs.InProcess.Host.Http;

/// <summary>The web server gets a response in small writes, whatever its handler does.</summary>
public sealed class PacedBodySpecs
{
    [Fact]
    public async Task Any_writes_arrive_whole_and_in_order_and_never_much_at_a_time()
    {
        for (var seed = 0; seed < 30; seed++)
        {
            var (random, sent) = (new Random(seed), new MemoryStream());
            using var client = new CountedStream();
            var context = new DefaultHttpContext { Response = { Body = client } };

            var body = PacedBody.Begin(context);
            for (var step = 0; step < 8; step++)
            {
                var bytes = new byte[random.Next(1 << random.Next(1, 21))];
                random.NextBytes(bytes);
                sent.Write(bytes);
                await Write(context.Response, bytes, random.Next(3));
            }

            if (body.NeedsFlush)
                await body.FlushAsync();
            await context.Response.CompleteAsync();

            Assert.True(sent.ToArray().SequenceEqual(client.ToArray()), $"seed {seed}");
            Assert.InRange(client.MostUnflushed, 0, 256 * 1024);
        }
    }

    private static async Task Write(HttpResponse response, byte[] bytes, int way)
    {
        if (way == 0)
            await response.Body.WriteAsync(bytes);
        else if (way == 1)
            response.BodyWriter.Write(bytes);
        else
        {
            bytes.CopyTo(response.BodyWriter.GetMemory(bytes.Length));
            response.BodyWriter.Advance(bytes.Length);
        }
    }

    private sealed class CountedStream : MemoryStream
    {
        private long _flushed;

        public long MostUnflushed { get; private set; }

        public override void Flush() =>
            (MostUnflushed, _flushed) = (Math.Max(MostUnflushed, Length - _flushed), Length);
    }
}
