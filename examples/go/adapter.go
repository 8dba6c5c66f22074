//go:build ignore

// Tests a log and a checksum with ktck, without a broker:
//
//	ktck run 'stdio:go run adapter.go'
//
// Replace the first part by your library, and list in operations what it has. ktck writes one JSON line for
// each operation to standard input, and reads one line with the answer. Log to standard error.
package main

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"sort"
)

// The library under test.

var castagnoli = crc32.MakeTable(crc32.Castagnoli)
var errOutOfRange = errors.New("OFFSET_OUT_OF_RANGE")

type batch struct {
	nextOffset, position int64
	size                 int
}

// Log stores record batches in one file.
type Log struct {
	file                         *os.File
	batches                      []batch
	size, startOffset, endOffset int64
}

// OpenLog reads the batches of the file up to the first damaged one, and removes the rest.
func OpenLog(directory string) (*Log, error) {
	path := filepath.Join(directory, "batches.log")
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	rest, err := os.ReadFile(path)
	log := &Log{file: file}
	for len(rest) >= 61 {
		size := 12 + int(binary.BigEndian.Uint32(rest[8:]))
		if size < 61 || size > len(rest) || crc32.Checksum(rest[21:size], castagnoli) != binary.BigEndian.Uint32(rest[17:]) {
			break
		}
		log.add(rest[:size])
		rest = rest[size:]
	}
	return log, errors.Join(err, file.Truncate(log.size))
}

func (log *Log) add(bytes []byte) {
	if len(log.batches) == 0 { // To test large offsets, ktck writes the first batch itself.
		log.startOffset = int64(binary.BigEndian.Uint64(bytes))
	}
	log.endOffset = int64(binary.BigEndian.Uint64(bytes)) + int64(binary.BigEndian.Uint32(bytes[23:])) + 1
	log.batches = append(log.batches, batch{log.endOffset, log.size, len(bytes)})
	log.size += int64(len(bytes))
}

func (log *Log) Append(bytes []byte) (int64, error) {
	baseOffset := log.endOffset
	binary.BigEndian.PutUint64(bytes, uint64(baseOffset))
	_, err := log.file.WriteAt(bytes, log.size)
	log.add(bytes)
	return baseOffset, err
}

func (log *Log) Read(offset int64, maxBytes int) ([]byte, error) {
	if offset < log.startOffset || offset > log.endOffset {
		return nil, errOutOfRange
	}
	first := sort.Search(len(log.batches), func(i int) bool { return log.batches[i].nextOffset > offset })
	size := 0
	for _, next := range log.batches[first:] {
		if size > 0 && size+next.size > maxBytes {
			break
		}
		size += next.size
	}
	bytes := make([]byte, size)
	if size == 0 {
		return bytes, nil
	}
	_, err := log.file.ReadAt(bytes, log.batches[first].position)
	return bytes, err
}

// The adapter. int64 values are strings in JSON, and encoding/json writes []byte as base64, as ktck expects.

var operations = []string{"checksum.crc32c", "log.open", "log.append", "log.read", "log.flush"}
var log *Log

type request struct {
	ID        int
	Operation string
	Args      struct {
		Directory string
		Offset    int64 `json:",string"`
		MaxBytes  int
		Batch     []byte
		Bytes     []byte
	}
}

type object map[string]any

func perform(request request) (ok object, err error) {
	switch args := request.Args; request.Operation {
	case "hello":
		return object{"protocol": 1, "name": "my-log", "version": "0.1.0", "operations": operations}, nil
	case "checksum.crc32c":
		return object{"checksum": crc32.Checksum(args.Bytes, castagnoli)}, nil
	case "log.open":
		if log, err = OpenLog(args.Directory); err != nil {
			return nil, err
		}
		return object{"logStartOffset": fmt.Sprint(log.startOffset), "logEndOffset": fmt.Sprint(log.endOffset)}, nil
	case "log.append":
		baseOffset, err := log.Append(args.Batch)
		return object{"baseOffset": fmt.Sprint(baseOffset)}, err
	case "log.read":
		batches, err := log.Read(args.Offset, args.MaxBytes)
		return object{"batches": batches}, err
	default: // log.flush
		return object{}, log.file.Sync()
	}
}

func main() {
	lines, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var next request
		if lines.Decode(&next) != nil {
			return // ktck has closed standard input.
		}
		if ok, err := perform(next); err != nil {
			answers.Encode(object{"id": next.ID, "error": object{"code": err.Error(), "message": err.Error()}})
		} else {
			answers.Encode(object{"id": next.ID, "ok": ok})
		}
	}
}
